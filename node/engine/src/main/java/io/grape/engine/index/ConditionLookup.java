package io.grape.engine.index;

import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.GeoShape;
import io.grape.engine.filter.TextConditions;
import io.grape.engine.filter.ValueKeys;
import io.grape.engine.legacy.Version4Filters;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.filter.Filter;
import io.grape.model.schema.IndexType;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Answers conditions on one indexed field, for the rows of an index snapshot. */
final class ConditionLookup {
    private final IndexView view;
    private final IndexedField field;
    private final FieldPostings postings;

    ConditionLookup(IndexView view, IndexedField field) {
        this.view = view;
        this.field = field;
        this.postings = new FieldPostings(view, field.name());
    }

    /** Returns bounds on the matching rows, or null if this type of index does not support the condition. */
    @Nullable
    Matches find(Filter.OnField condition) throws IOException {
        // The cache must keep the meanings of different feature versions apart.
        List<RoaringBitmap> bounds = view.cached(null, field.name() + view.featureVersion(), condition, () -> {
            Matches matches = findUncached(condition);
            return matches == null ? List.of() : List.of(matches.certain(), matches.possible());
        });
        return bounds.isEmpty() ? null : new Matches(bounds.getFirst(), bounds.getLast());
    }

    @Nullable
    Matches findUncached(Filter.OnField condition) throws IOException {
        Matches matches = lookUp(condition);
        return matches == null ? null : matches.recheck(postings.flagged(Flag.RECHECK));
    }

    private @Nullable Matches lookUp(Filter.OnField condition) throws IOException {
        IndexType type = field.type();
        return switch (condition) {
            case Filter.Match match -> anyOf(List.of(match.value()));
            case Filter.MatchAny any -> anyOf(any.values());
            case Filter.MatchExcept except -> except(except);
            case Filter.MatchPrefix prefix
            when field.hasKeywords() -> terms(List.of(prefix.prefix()), true).recheck(postings.flagged(Flag.RESPELLED));
            case Filter.MatchSubstring match
            when field.hasKeywords() ->
                Matches.exactly(postings.termsThatPass(TextConditions.substring(match.substring())))
                        .recheck(postings.flagged(Flag.RESPELLED));
            case Filter.MatchText text when type == IndexType.TEXT -> text(text);
            case Filter.Range range
            when type == IndexType.INTEGER || type == IndexType.FLOAT ->
                Matches.exactly(postings.range(KeyRange.ofNumbers(range.bounds())));
            case Filter.DatetimeRange range
            when type == IndexType.DATETIME -> Matches.exactly(postings.range(KeyRange.ofDatetimes(range.bounds())));
            case Filter.GeoRadius _, Filter.GeoBox _, Filter.GeoPolygon _
            when type == IndexType.GEO -> Matches.exactly(postings.inside(GeoShape.of(condition)));
            case Filter.IsEmpty _ ->
                Matches.exactly(postings.flagged(field.isNested() ? Flag.EMPTY_IN_OBJECT : Flag.EMPTY));
            case Filter.IsNull isNull ->
                Matches.exactly(postings.flagged(
                        Version4Filters.searchesArrays(isNull, view.featureVersion())
                                ? Flag.CONTAINS_NULL
                                : Flag.NULL));
            default -> null;
        };
    }

    private @Nullable Matches anyOf(List<Object> values) throws IOException {
        if (values.isEmpty()) {
            return Matches.exactly(new RoaringBitmap());
        }
        if (values.getFirst() instanceof String) {
            ValueKeys rules = field.type() == IndexType.UUID ? ValueKeys.UUIDS : ValueKeys.EXACT;
            return field.hasKeywords()
                    ? terms(
                            values.stream()
                                    .map(rules::operandKey)
                                    .map(String.class::cast)
                                    .toList(),
                            false)
                    : null;
        }
        boolean isIndexed = values.getFirst() instanceof Boolean
                ? field.type() == IndexType.BOOL
                : field.type() == IndexType.INTEGER || field.type() == IndexType.FLOAT;
        return isIndexed
                ? Matches.exactly(postings.keys(values.stream()
                        .map(IndexedField::number)
                        .map(NumberKey::of)
                        .sorted()
                        .toArray(NumberKey[]::new)))
                : null;
    }

    /** For a row with exactly one value, this condition is the negation of {@link #anyOf}. */
    private @Nullable Matches except(Filter.MatchExcept condition) throws IOException {
        Matches listed = anyOf(condition.values());
        if (listed == null) {
            return null;
        }
        RoaringBitmap nonEmpty = RoaringBitmap.andNot(view.indexedRows(), postings.flagged(Flag.EMPTY));
        Matches others = listed.recheck(postings.flagged(Flag.NOT_SINGLE)).complementIn(nonEmpty);
        IndexType limiting = CompiledFilter.limitingIndex(condition, view.schema(), view.featureVersion());
        if (limiting == null) {
            return others;
        }
        return limiting == field.type()
                ? others.recheck(postings.flagged(Flag.MISSING))
                : Matches.among(others.possible());
    }

    private Matches text(Filter.MatchText text) throws IOException {
        List<TextAnalyzer> variants = new TextAnalyzer(field.analysis()).variants();
        Matches matches = text(text, variants.getFirst(), 0);
        return variants.size() == 1 ? matches : matches.or(text(text, variants.getLast(), 1));
    }

    private Matches text(Filter.MatchText text, TextAnalyzer analyzer, int variant) throws IOException {
        List<String> tokens = analyzer.conditionTokens(text);
        boolean needsStopwords = analyzer.unfinishedStopword(text.text(), tokens) != null;
        if (text.mode() == Filter.TextMode.ANY || (tokens.size() <= 1 && !needsStopwords)) {
            return terms(tokens, analyzer.matchesPrefixes());
        }
        boolean isPhrase = text.mode() == Filter.TextMode.PHRASE;
        boolean usesPositions = isPhrase && field.hasPositions() && PhraseField.canFind(tokens);
        Matches matches = usesPositions ? phrase(tokens, variant) : allTerms(tokens, analyzer.matchesPrefixes());
        // The index has no stop words or objects, so the evaluator checks those.
        return (isPhrase && !usesPositions) || needsStopwords || field.isNested()
                ? Matches.among(matches.possible())
                : matches;
    }

    private Matches phrase(List<String> tokens, int variant) throws IOException {
        RoaringBitmap unknown = postings.flagged(Flag.NO_POSITIONS);
        return Matches.exactly(PhraseField.of(field, variant).find(view, tokens))
                .recheck(
                        unknown.isEmpty()
                                ? unknown
                                : RoaringBitmap.and(
                                        unknown, allTerms(tokens, false).possible()));
    }

    private Matches allTerms(List<String> tokens, boolean prefixes) throws IOException {
        Matches all = Matches.exactly(view.indexedRows());
        for (String token : new HashSet<>(tokens)) {
            if (!all.possible().isEmpty()) {
                all = all.and(terms(List.of(token), prefixes));
            }
        }
        return all;
    }

    private Matches terms(List<String> strings, boolean prefixes) throws IOException {
        if (!strings.stream().allMatch(IndexedField::isTerm)) {
            return Matches.among(view.indexedRows());
        }
        List<BytesRef> wanted = strings.stream().distinct().map(BytesRef::new).toList();
        RoaringBitmap rows = postings.terms(wanted, prefixes);
        if (field.type() == IndexType.TEXT && !postings.flagged(Flag.SPLIT).isEmpty()) {
            rows.or(new FieldPostings(view, field.partsName()).terms(wanted, prefixes));
        }
        return Matches.exactly(rows);
    }
}
