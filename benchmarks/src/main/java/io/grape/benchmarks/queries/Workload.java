package io.grape.benchmarks.queries;

import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.model.json.PackedArray;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The points and the requests. Every server receives the same ones. Thread-safe. */
final class Workload {
    /** Gives each tenant the ten points that a search returns. */
    static final int MIN_POINTS = 2_000;

    static final Map<String, String> INDEXES =
            Map.of("tenant", "keyword", "document", "keyword", "time", "integer", "stars", "integer", "text", "text");

    private static final int TENANTS = 200;
    private static final int STARS = 10;
    private static final int DOCUMENT_POINTS = 5;
    private static final int PAGE_POINTS = 256;
    private static final int QUERY_WORDS = 8;
    private static final int TUNING_QUERIES = 200;
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9]+");

    private final Corpus corpus;
    private final List<String> texts;
    private final int points;

    Workload(Corpus corpus, List<String> texts) {
        this.corpus = corpus;
        this.texts = texts;
        this.points = corpus.rowCount();
    }

    VectorSet set() {
        return corpus.set();
    }

    /** Encodes the upserts of all points outside the heap, which is too small for them. */
    List<MemorySegment> encodeLoad(Arena arena) {
        int size = BenchCollection.BATCH_POINTS;
        return IntStream.range(0, Math.ceilDiv(points, size))
                .parallel()
                .mapToObj(batch -> IntStream.range(batch * size, Math.min(points, (batch + 1) * size))
                        .boxed()
                        .toList())
                .map(ids -> Trees.toJsonBytes(Trees.object("points", Trees.array(ids, this::point))))
                .map(body -> arena.allocateFrom(ValueLayout.JAVA_BYTE, body))
                .toList();
    }

    private JsonNode point(int id) {
        ObjectNode point = Trees.object().put("id", id);
        point.putObject("vector")
                .set("dense", new PackedArray.Components(corpus.row(id)))
                .putObject("words")
                .put("text", texts.get(id))
                .put("model", "qdrant/bm25");
        point.putObject("payload")
                .put("text", texts.get(id))
                .put("tenant", "t" + id % TENANTS)
                .put("document", "d" + id / DOCUMENT_POINTS)
                .put("time", id)
                .put("stars", id % STARS);
        return point;
    }

    /** Returns the true neighbours of the first requests of a kind, or null if its {@code ef} is not tuned. */
    @Nullable
    Corpus truth(RequestKind kind) throws IOException {
        Corpus.Eligibility filter = switch (kind) {
            case NEAREST -> (_, _) -> true;
            case FILTER_TENANT -> (number, id) -> id % TENANTS == number % TENANTS;
            case FILTER_STARS -> (number, id) -> id % STARS == number % STARS;
            case FILTER_RANGE -> (number, id) -> id > time(number);
            default -> null;
        };
        return filter == null ? null : corpus.filteredBy(TUNING_QUERIES, filter);
    }

    private long time(int number) {
        return number * 7919L % (points / 2);
    }

    /** Encodes a request, which depends only on the arguments. */
    byte[] encode(RequestKind kind, Protocol protocol, int number, String collection, String params) {
        SplittableRandom random = new SplittableRandom(number);
        int id = random.nextInt(points);
        int otherId = random.nextInt(points);
        return protocol.encode(
                kind,
                template -> VARIABLE.matcher(template)
                        .replaceAll(variable -> Matcher.quoteReplacement(
                                switch (variable.group(1)) {
                                    case "collection" -> quote(collection);
                                    case "params" -> params;
                                    case "number" -> String.valueOf(number);
                                    case "id" -> String.valueOf(id);
                                    case "offset" -> String.valueOf(id % (points - PAGE_POINTS));
                                    case "time" -> String.valueOf(time(number));
                                    case "stars" -> String.valueOf(number % STARS);
                                    case "tenant" -> quote("t" + number % TENANTS);
                                    case "document" -> quote("d" + id / DOCUMENT_POINTS);
                                    case "vector" -> Arrays.toString(corpus.query(number));
                                    case "anyVector" ->
                                        Arrays.toString(corpus.query(random.nextInt(corpus.queryCount())));
                                    case "newVector" -> Arrays.toString(corpus.row(otherId));
                                    case "newText" -> quote(texts.get(otherId));
                                    case "words" -> quote(words(id).collect(Collectors.joining(" ")));
                                    case "word" ->
                                        quote(words(id)
                                                .max(Comparator.comparingInt(String::length))
                                                .orElse("none"));
                                    default ->
                                        throw new IllegalArgumentException("unknown variable " + variable.group());
                                })));
    }

    private Stream<String> words(int id) {
        return WORD.matcher(texts.get(id)).results().map(MatchResult::group).limit(QUERY_WORDS);
    }

    private static String quote(String text) {
        return Trees.toJson(Trees.scalar(text));
    }
}
