package io.grape.model.update;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.filter.GeoCost;
import io.grape.model.key.ShardKey;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits what applying a batch may cost, judging only by its operations. The client and the leader check this before the
 * log, so the limits may change freely. They ignore the schema, because an index may be created before the entry is applied.
 *
 * <p>Time is counted in <em>scans</em>: passes over the values of one payload, whatever its size. Equality and range
 * conditions need none, because replicas sort the arrays that many of them test. Not thread-safe.
 */
public final class UpdateCost {
    /** Maximum number of scans of any one point. */
    public static final int MAX_SCANS = 256;

    /** Maximum number of conditions that are evaluated on the listed points together. */
    private static final long MAX_EVALUATIONS = 50_000_000;

    private static final int TEXT_SCANS = 8;
    private static final int DATETIME_SCANS = 4;
    private static final int GEO_TESTS_PER_SCAN = 4;

    // The heap that a compiled batch takes in addition to the decoded operations.
    private static final int FILTER_BYTES = 512;
    private static final int ID_BYTES = 160;
    private static final int VALUE_BYTES = 24;
    private static final int FILTER_BYTES_PER_TEXT_BYTE = 24;
    private static final int EMBEDDING_BYTES_PER_CHAR = 32;

    /** The tokenizers that can yield a token for each character. */
    private static final Set<TextAnalysis.Tokenizer> EXPANDING_TOKENIZERS =
            Set.of(TextAnalysis.Tokenizer.PREFIX, TextAnalysis.Tokenizer.MULTILINGUAL, TextAnalysis.Tokenizer.CODE);

    private final Map<PointId, Long> scansById = new HashMap<>();
    private long scansOfEveryPoint;
    private long conditionsOnEveryPoint;
    private long conditions;
    private long listedIds;
    private long evaluations;
    private long heapBytes;

    private UpdateCost() {}

    /**
     * Checks the time that a batch needs, and returns the heap that compiling it adds, in bytes.
     *
     * @throws GrapeException with {@code WRITE_TOO_EXPENSIVE}
     */
    public static long check(List<Update> operations) {
        // Operations under different keys share no point.
        Map<String, UpdateCost> byKey = new HashMap<>();
        for (Update operation : operations) {
            ShardKey key = Updates.onlyShardKey(operation);
            // Strings keep the map fast if a client chooses keys with equal hashes.
            String name = key == null ? "" : new String(key.toBytes(), StandardCharsets.ISO_8859_1);
            UpdateCost cost = byKey.computeIfAbsent(name, unused -> new UpdateCost());
            cost.add(Updates.unwrapped(operation));
            cost.heapBytes += key == null
                    ? 0
                    : FILTER_BYTES + ID_BYTES * (1L + Updates.ids(operation).size());
        }
        long scans = 0;
        long evaluations = 0;
        long heapBytes = 0;
        for (UpdateCost cost : byKey.values()) {
            long listedScans =
                    cost.scansById.values().stream().max(Long::compare).orElse(0L);
            scans = Math.max(scans, cost.scansOfEveryPoint + listedScans);
            evaluations += cost.evaluations + cost.conditionsOnEveryPoint * cost.listedIds;
            heapBytes += cost.heapBytes + cost.listedIds * ID_BYTES;
        }
        if (scans > MAX_SCANS) {
            throw new GrapeException(
                    ErrorCode.WRITE_TOO_EXPENSIVE,
                    "the update needs " + scans
                            + " scans of each payload for its text, geo, prefix, null, except and nested conditions and its"
                            + " paths with [], but the maximum is " + MAX_SCANS
                            + "; divide it into several updates, or find the points with a scroll and list their ids");
        }
        if (evaluations > MAX_EVALUATIONS) {
            throw new GrapeException(
                    ErrorCode.WRITE_TOO_EXPENSIVE,
                    "the update evaluates " + evaluations + " conditions on its listed points, but the maximum is "
                            + MAX_EVALUATIONS + "; list fewer points at once");
        }
        return heapBytes;
    }

    private void add(Update operation) {
        Filter selector = Updates.filter(operation);
        Filter filter = Updates.filterOrCondition(operation);
        conditions = 0;
        long scans = 0;
        if (filter != null) {
            scans += scans(filter, false);
            heapBytes += FILTER_BYTES;
        }
        if (operation instanceof Update.DeletePayload delete) {
            scans += delete.keys().stream()
                    .filter(UpdateCost::visitsEveryElement)
                    .count();
        }
        if (selector != null) {
            scansOfEveryPoint += scans;
            conditionsOnEveryPoint += conditions;
        }
        for (PointId id : Updates.ids(operation)) {
            listedIds++;
            evaluations += conditions;
            if (scans > 0) {
                scansById.merge(id, scans, Long::sum);
            }
        }
        Updates.points(operation).forEach(point -> point.vectors().values().forEach(this::addVector));
    }

    private void addVector(Vector vector) {
        if (vector instanceof Vector.Text text
                && EXPANDING_TOKENIZERS.contains(
                        text.optionsOrDefault().analysis().tokenizer())) {
            heapBytes += (long) EMBEDDING_BYTES_PER_CHAR * text.text().length();
        }
    }

    /** Returns the scans of a filter, and counts its conditions and heap. */
    private long scans(Filter filter, boolean isNested) {
        conditions++;
        heapBytes += compiledBytes(filter);
        boolean isRepeated = isNested || (filter instanceof Filter.OnField field && visitsEveryElement(field.path()));
        long scans = Math.max(isRepeated ? 1 : 0, ownScans(filter, isRepeated));
        // Replicas merge alternative equalities of one type and path into one set lookup.
        Set<String> lookups = new HashSet<>();
        for (Filter child : filter.children()) {
            long childScans = scans(child, isNested || filter instanceof Filter.Nested);
            boolean isMerged = filter instanceof Filter.Or
                    && child instanceof Filter.Match match
                    && !(match.value() instanceof Boolean)
                    && !lookups.add(match.value().getClass() + " " + match.path());
            scans += isMerged ? 0 : childScans;
        }
        return scans;
    }

    /** Has no default case, so that a new condition must be given a cost. */
    private static long ownScans(Filter filter, boolean isRepeated) {
        return switch (filter) {
            case Filter.And and -> 0;
            case Filter.Or or -> 0;
            case Filter.AtLeast atLeast -> 0;
            case Filter.Not not -> 0;
            case Filter.HasId hasId -> 0;
            case Filter.HasVector hasVector -> 0;
            case Filter.Slice slice -> 0;
            case Filter.Match match -> 0;
            case Filter.MatchAny matchAny -> 0;
            case Filter.Range range -> 0;
            case Filter.ValuesCount valuesCount -> 0;
            case Filter.IsEmpty isEmpty -> 0;
            case Filter.IsNull isNull -> 1;
            case Filter.MatchExcept matchExcept -> 1;
            case Filter.MatchPrefix matchPrefix -> 1;
            case Filter.MatchSubstring substring -> TEXT_SCANS;
            case Filter.Nested nested -> 1;
            case Filter.GeoBox geoBox -> 1;
            case Filter.GeoRadius geoRadius -> 1;
            case Filter.GeoPolygon polygon -> Math.ceilDiv(GeoCost.testsPerLocation(polygon), GEO_TESTS_PER_SCAN);
            case Filter.DatetimeRange datetimeRange -> isRepeated ? DATETIME_SCANS : 0;
            // A phrase of prefixes may compare each stored token with each of its words.
            case Filter.MatchText text ->
                TEXT_SCANS + (text.mode() == Filter.TextMode.PHRASE ? countWords(text.text()) : 0);
        };
    }

    private static long compiledBytes(Filter filter) {
        return switch (filter) {
            case Filter.HasId hasId -> (long) VALUE_BYTES * hasId.ids().size();
            case Filter.MatchAny any -> (long) VALUE_BYTES * any.values().size();
            case Filter.MatchExcept except ->
                (long) VALUE_BYTES * except.values().size();
            case Filter.MatchSubstring match ->
                (long) FILTER_BYTES_PER_TEXT_BYTE * match.substring().length();
            // Characters that normalization expands, or that are part of several tokens, are also longer in UTF-8.
            case Filter.MatchText text ->
                (long) FILTER_BYTES_PER_TEXT_BYTE * text.text().getBytes(StandardCharsets.UTF_8).length;
            default -> 0;
        };
    }

    private static boolean visitsEveryElement(PayloadPath path) {
        return path.steps().contains(new PayloadPath.Each());
    }

    /** Returns an upper bound on the number of words into which the word and prefix tokenizers split a text. */
    private static int countWords(String text) {
        int words = 0;
        boolean wasInWord = false;
        for (int index = 0; index < text.length(); index = text.offsetByCodePoints(index, 1)) {
            boolean isInWord = TextAnalysis.isAlphanumeric(text.codePointAt(index));
            words += (isInWord && !wasInWord) || TextAnalysis.isRadical(text.codePointAt(index)) ? 1 : 0;
            wasInWord = isInWord;
        }
        return words;
    }
}
