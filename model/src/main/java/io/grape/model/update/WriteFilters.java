package io.grape.model.update;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a write whose filter would select more points than it names, because an operand is missing or is ignored.
 * A condition that can never hold is harmless unless it is negated. Empty filters and lists are complete, and pass.
 *
 * <p>The client and the leader check new writes. Committed entries are never checked, so these rules may become
 * stricter. Thread-safe.
 */
public final class WriteFilters {
    private static final Pattern BLANK = Pattern.compile("\\p{IsWhite_Space}*+");

    /** Text analysis, which only nodes implement. */
    @FunctionalInterface
    public interface Analyzer {
        /** Returns the tokens of a text condition on a field with the given options. */
        List<String> queryTokens(TextAnalysis options, String text);
    }

    private final CollectionSchema schema;
    private final @Nullable Analyzer analyzer;

    private WriteFilters(CollectionSchema schema, @Nullable Analyzer analyzer) {
        this.schema = schema;
        this.analyzer = analyzer;
    }

    /**
     * Checks the selector or condition of an operation.
     *
     * @param analyzer null to skip the rules that depend on text indexes
     * @throws ModelException with {@code VALIDATION_FAILED}, or {@code FILTER_TOO_WIDE} if the result depends on the
     *     schema, so that an earlier attempt of the same write may have passed
     */
    public static void check(Update update, CollectionSchema schema, @Nullable Analyzer analyzer) {
        Filter filter = Updates.filterOrCondition(update);
        if (filter != null) {
            new WriteFilters(schema, analyzer).visit(filter, List.of(), false);
        }
    }

    /** @param scope the path to the objects that the enclosing nested conditions test */
    private void visit(Filter filter, List<PayloadPath.Step> scope, boolean isNegated) {
        switch (filter) {
            case Filter.And and -> and.filters().forEach(inner -> visit(inner, scope, isNegated));
            case Filter.Or or -> or.filters().forEach(inner -> visit(inner, scope, isNegated));
            case Filter.AtLeast some -> some.filters().forEach(inner -> visit(inner, scope, isNegated));
            case Filter.Not not -> visit(not.filter(), scope, !isNegated);
            case Filter.Nested nested -> {
                List<PayloadPath.Step> inner = resolve(scope, nested.path());
                if (!(inner.getLast() instanceof PayloadPath.Each)) {
                    inner.add(new PayloadPath.Each());
                }
                visit(nested.filter(), inner, isNegated);
            }
            case Filter.MatchText text -> checkText(text, resolve(scope, text.path()), isNegated);
            case Filter.OnField field -> checkOperand(field, isNegated);
            default -> {
                if (isNegated) {
                    checkNegatedPointCondition(filter, scope);
                }
            }
        }
    }

    private void checkNegatedPointCondition(Filter condition, List<PayloadPath.Step> scope) {
        if (!scope.isEmpty()) {
            throw ModelException.invalid(
                    "has_id, has_vector and slice never hold inside a nested condition, so negating"
                            + " one excludes no point from the write; move it out of the nested condition");
        }
        if (condition instanceof Filter.HasVector has && schema.findColumn(has.name()) == null) {
            throw new ModelException(
                    ErrorCode.FILTER_TOO_WIDE,
                    "the collection has no vector named " + Checks.quote(has.name())
                            + ", so negating has_vector excludes no point from the write; correct the name");
        }
    }

    private static void checkOperand(Filter.OnField field, boolean isNegated) {
        switch (field) {
            case Filter.Range range -> checkBounds(field, range.bounds());
            case Filter.ValuesCount count -> checkBounds(field, count.bounds());
            case Filter.MatchPrefix match
            when match.prefix().isEmpty() -> throw tooWide(field, "has an empty prefix", "give at least one character");
            case Filter.MatchSubstring match
            when match.substring().isEmpty() ->
                throw tooWide(field, "has an empty substring", "give at least one character");
            case Filter.GeoRadius circle
            when isNegated && circle.radiusMeters() == 0 ->
                throw tooWide(field, "excludes a circle of radius 0", "give a positive radius");
            case Filter.GeoBox box
            when isNegated && isEmpty(box) ->
                throw tooWide(field, "excludes a box without area", "put top_left north-west of bottom_right");
            case Filter.GeoPolygon polygon
            when isNegated && isOnOneLine(polygon.exterior()) ->
                throw tooWide(field, "excludes a polygon without area", "give three vertices that are not on one line");
            default -> {}
        }
    }

    private static boolean isOnOneLine(List<GeoPoint> ring) {
        GeoPoint first = ring.getFirst();
        GeoPoint second = ring.stream()
                .filter(vertex -> !vertex.equals(first))
                .findFirst()
                .orElse(first);
        double north = second.lat() - first.lat();
        double east = second.lon() - first.lon();
        return ring.stream()
                .allMatch(vertex -> (vertex.lat() - first.lat()) * east == (vertex.lon() - first.lon()) * north);
    }

    private static boolean isEmpty(Filter.GeoBox box) {
        return box.topLeft().lat() <= box.bottomRight().lat()
                || box.topLeft().lon() == box.bottomRight().lon();
    }

    private static void checkBounds(Filter.OnField field, Bounds<?> bounds) {
        if (bounds.present().isEmpty()) {
            throw tooWide(field, "has no bounds", "give at least one of gt, gte, lt and lte");
        }
    }

    private void checkText(Filter.MatchText match, List<PayloadPath.Step> path, boolean isNegated) {
        if (BLANK.matcher(match.text()).matches()) {
            throw tooWide(match, "has blank text", "give at least one word");
        }
        PayloadIndex index =
                path.size() > PayloadPath.MAX_STEPS ? null : schema.indexes().get(new PayloadPath(path));
        if (analyzer == null) {
            return;
        }
        if (index == null || index.type() != IndexType.TEXT) {
            if (isNegated && match.text().codePoints().noneMatch(TextAnalysis::isAlphanumeric)) {
                throw tooWide(
                        ErrorCode.FILTER_TOO_WIDE,
                        match,
                        "excludes " + Checks.quote(match.text()) + ", which has no letter or digit",
                        "match it as a substring");
            }
            return;
        }

        Set<String> tokens = new HashSet<>(analyzer.queryTokens(index.analysis(), match.text()));
        if (tokens.isEmpty() && isNegated) {
            throw tooWide(
                    ErrorCode.FILTER_TOO_WIDE,
                    match,
                    "excludes " + Checks.quote(match.text()) + ", in which the text index finds no token",
                    "use words that the index keeps, or match the whole value");
        }
        // With fewer tokens, more points contain all of them, and fewer points contain any.
        boolean droppingWidens = (match.mode() == Filter.TextMode.ANY) == isNegated;
        if (!tokens.isEmpty() && droppingWidens) {
            for (String word : analyzer.queryTokens(keepingAllWords(index.analysis()), match.text())) {
                if (!tokens.contains(word)) {
                    throw tooWide(
                            ErrorCode.FILTER_TOO_WIDE,
                            match,
                            "has the word " + Checks.quote(word) + ", which the text index drops or truncates",
                            "remove the word, or match the whole value");
                }
            }
        }
    }

    private static TextAnalysis keepingAllWords(TextAnalysis options) {
        return options.stopwords(List.of())
                .stopwordLanguages(List.of())
                .minTokenLength(0)
                .maxTokenLength(Integer.MAX_VALUE);
    }

    private static List<PayloadPath.Step> resolve(List<PayloadPath.Step> scope, PayloadPath path) {
        List<PayloadPath.Step> steps = new ArrayList<>(scope);
        steps.addAll(path.steps());
        return steps;
    }

    private static ModelException tooWide(Filter.OnField field, String problem, String remedy) {
        return tooWide(ErrorCode.VALIDATION_FAILED, field, problem, remedy);
    }

    private static ModelException tooWide(ErrorCode code, Filter.OnField field, String problem, String remedy) {
        return new ModelException(
                code,
                "the condition on " + Checks.quote(field.path().toString()) + " " + problem
                        + ", so the write could change more points than intended; " + remedy);
    }
}
