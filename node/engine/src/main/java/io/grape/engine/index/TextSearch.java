package io.grape.engine.index;

import io.grape.engine.filter.PayloadReader;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.stage.StageResult;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;
import org.apache.lucene.index.FreqAndNormBuffer;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermState;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;
import tools.jackson.databind.JsonNode;

/**
 * Exact BM25 search of a {@link ScoredField}. A score is the sum of the tokens' shares as doubles in their order, rounded to a
 * float. It depends neither on indexing progress nor on pruning. Not thread-safe.
 */
public final class TextSearch implements PreparedQuery {
    /** The documents of a smaller share of the rows are faster to look up in the postings than to come across. */
    private static final int FEW_DIVISOR = 256;

    /** Cost of analyzing one stored token, in the units of a work meter. */
    private static final int TOKEN_COST = 2048;

    private final PayloadSearcher searcher;
    private final Query.Text query;
    private final Filter corpus;
    private final IndexedField field;
    private final TextAnalyzer analyzer;
    private final PayloadReader payloads;

    /** Distinct and in ascending order. */
    private final List<String> tokens;

    /** Where the tokens are in a segment's dictionary, or null for absent ones. It spares the search a second lookup. */
    private final Map<IndexSegment, @Nullable TermState[]> termStates = new HashMap<>();

    private double[] weights = {};
    private Saturation saturation = new Saturation(0, 0);

    /** Receives the term of the token at a position of the query. */
    @FunctionalInterface
    private interface TermAction {
        void accept(int position, TermsEnum term) throws IOException;
    }

    /** The share of a token's weight that it adds to a score: {@code count / (count + base + slope * length)}. */
    private record Saturation(double base, double slope) implements MaxScoreSearch.Magnitudes {
        double of(int count, int length) {
            return count / (count + base + slope * length);
        }

        @Override
        public double of(int frequency) {
            return of(ScoredField.count(frequency), ScoredField.length(frequency));
        }

        @Override
        public double max() {
            return 1;
        }

        @Override
        public double max(FreqAndNormBuffer impacts) {
            double max = 0;
            for (int i = 0; i < impacts.size; i++) {
                max = Math.max(max, of(ScoredField.count(impacts.freqs[i]), ScoredField.minLength(impacts.norms[i])));
            }
            return max;
        }
    }

    /** Prepares a request whose query is a {@link Query.Text}; throws {@link ModelException} if it does not fit the schema. */
    public TextSearch(PayloadSearcher searcher, QueryRequest request) {
        PayloadPath path = request.using().isEmpty() ? null : PayloadPath.parse(request.using());
        PayloadIndex index =
                path == null ? null : searcher.view().schema().indexes().get(path);
        if (path == null || index == null || !index.scoring()) {
            throw ModelException.badRequest("'using' is " + Checks.quote(request.using())
                    + ", but a text query needs a field that has a text index with scoring; name or create one,"
                    + " or add a model to search a sparse vector");
        }
        this.searcher = searcher;
        this.query = (Query.Text) request.query();
        this.corpus = Objects.requireNonNullElse(request.idfCorpus(), Filter.all());
        this.field = IndexedField.of(path, index);
        this.analyzer = new TextAnalyzer(index.analysis());
        this.payloads = new PayloadReader().require(path);
        this.tokens = List.copyOf(new TreeSet<>(analyzer.rankingTokens(query.text())));
    }

    @Override
    public boolean needsStatistics() {
        return true;
    }

    @Override
    public StageResult.Statistics localStatistics() {
        VisibleRows visible = searcher.visible();
        RoaringBitmap matches = corpus.isAll() ? null : searcher.select(corpus).rows();
        UnaryOperator<RoaringBitmap> retain =
                matches == null ? visible::retain : rows -> RoaringBitmap.and(rows, matches);
        boolean isEveryPoint = matches == null && visible.isEveryPoint();
        return searcher.read(() -> count(view(), retain, isEveryPoint));
    }

    /** Without any document in the corpus, every length counts as average. */
    @Override
    public void applyIdf(StageResult.Statistics statistics) {
        statistics.requireCount(tokens.size() + 1);
        double k = query.k();
        long totalLength = statistics.frequencies().getLast();
        weights = new double[tokens.size()];
        Arrays.setAll(weights, position -> statistics.idf(position) * (k + 1));
        saturation = totalLength <= 0
                ? new Saturation(k, 0)
                : new Saturation(k * (1.0 - query.b()), k * query.b() * statistics.points() / totalLength);
    }

    /** Returns the k selected rows with the highest scores, with ties by ascending id. Each has a token of the query. */
    public List<ScoredRow> topK(int k, RowSelection selection) {
        return tokens.isEmpty() ? List.of() : searcher.read(() -> search(view(), k, selection));
    }

    private IndexView view() {
        boolean usesIndex =
                searcher.view().field(field.path()) != null && tokens.stream().allMatch(IndexedField::isCounted);
        return usesIndex ? searcher.view() : searcher.view().withoutIndex();
    }

    private StageResult.Statistics count(IndexView view, UnaryOperator<RoaringBitmap> retain, boolean isEveryPoint)
            throws IOException {
        RoaringBitmap current = retain.apply(view.currentRows());
        RoaringBitmap stale = retain.apply(view.staleRows());
        int totalLength = tokens.size();
        int documents = totalLength + 1;
        long[] sums = new long[documents + 1];
        if (!current.isEmpty()) {
            List<RoaringBitmap> bits = new FieldPostings(view, ScoredField.totalsName(field)).bits();
            for (int bit = 0; bit < bits.size(); bit++) {
                long rows = isEveryPoint
                        ? bits.get(bit).getLongCardinality() - RoaringBitmap.andCardinality(bits.get(bit), stale)
                        : RoaringBitmap.andCardinality(bits.get(bit), current);
                sums[bit < Integer.SIZE ? totalLength : documents] += rows << (bit % Integer.SIZE);
            }
            countFrequencies(view, current, isEveryPoint, sums);
            countSplitFrequencies(view, current, sums);
        }
        view.forEachLive(
                stale,
                Row.PAYLOAD,
                row -> readDocuments(row, (counts, length) -> {
                    counts.keySet().forEach(position -> sums[position]++);
                    sums[totalLength] += length;
                    sums[documents]++;
                }));
        return new StageResult.Statistics(
                sums[documents], Arrays.stream(sums, 0, documents).boxed().toList());
    }

    private void countFrequencies(IndexView view, RoaringBitmap rows, boolean isEveryPoint, long[] frequencies)
            throws IOException {
        String name = field.isNested() ? ScoredField.objectsName(field) : field.name();
        RoaringBitmap outdated = RoaringBitmap.and(view.indexedRows(), view.staleRows());
        for (IndexSegment segment : view.segments()) {
            TermAction add;
            if (isEveryPoint && !field.isNested()) {
                FixedBitSet docs = segment.liveDocsExcept(outdated);
                add = (position, term) -> frequencies[position] +=
                        docs == null ? term.docFreq() : segment.countDocs(term, docs, view.meter());
            } else {
                int[] docs = areFew(view, rows) ? segment.docsOf(rows) : null;
                add = (position, term) -> frequencies[position] += countDocuments(term, segment, rows, docs);
            }
            forEachTerm(segment, name, add);
        }
    }

    /** The parts of a text do not tell its objects apart, so in a nested index they only show which payloads to read. */
    private void countSplitFrequencies(IndexView view, RoaringBitmap rows, long[] frequencies) throws IOException {
        var split = new SplitTexts(view, field, rows);
        if (field.isNested()) {
            view.forEachLive(
                    split.withAny(tokens),
                    row -> readDocuments(
                            row, (counts, _) -> counts.keySet().forEach(position -> frequencies[position]++)));
        } else {
            split.forEachCount(tokens, (position, _, _) -> frequencies[position]++);
        }
    }

    /** Counts within the given rows. If their documents are given too, it skips the other postings. */
    private long countDocuments(TermsEnum term, IndexSegment segment, RoaringBitmap rows, int @Nullable [] docs)
            throws IOException {
        if (segment.isWithin(rows)) {
            return field.isNested() ? term.totalTermFreq() : term.docFreq();
        }
        int steps = docs == null ? term.docFreq() : docs.length;
        searcher.view().meter().charge((long) steps * IndexSegment.DOCUMENT_COST);
        PostingsEnum postings = term.postings(null, field.isNested() ? PostingsEnum.FREQS : PostingsEnum.NONE);
        IndexSegment.RowLookup lookup = segment.rowLookup();
        long count = 0;
        for (int i = 0; i < steps; i++) {
            int doc = docs == null ? postings.nextDoc() : docs[i];
            boolean hasToken = (postings.docID() < doc ? postings.advance(doc) : postings.docID()) == doc;
            int row = hasToken ? lookup.row(doc) : StoreView.NO_ROW;
            if (row != StoreView.NO_ROW && rows.contains(row)) {
                count += field.isNested() ? postings.freq() : 1;
            }
        }
        return count;
    }

    private List<ScoredRow> search(IndexView view, int k, RowSelection selection) throws IOException {
        TopScores top = new TopScores(view, k, selection);
        IntConsumer offerStored = row -> offerStored(row, top);
        RoaringBitmap remaining = selection.candidates();
        if (tokens.size() <= MaxScoreSearch.MAX_POSTING_LISTS) {
            MaxScoreSearch search = areFew(view, remaining) ? null : new MaxScoreSearch(view.meter());
            for (IndexSegment segment : view.segments()) {
                List<MaxScoreSearch.Postings> lists = new ArrayList<>();
                forEachTerm(
                        segment,
                        field.name(),
                        (position, term) -> lists.add(new MaxScoreSearch.Postings(
                                term.impacts(PostingsEnum.FREQS), weights[position], saturation)));
                MaxScoreSearch.Collector collector = top.collector(segment, remaining, field.isNested(), offerStored);
                if (search == null) {
                    int[] docs = segment.docsOf(remaining);
                    view.meter().charge((long) docs.length * lists.size() * IndexSegment.DOCUMENT_COST);
                    MaxScoreSearch.searchAmong(lists, docs, collector);
                } else {
                    search.search(lists, segment.reader().maxDoc(), collector);
                }
            }
            top.resolve(offerStored);
            offerSplit(view, remaining, top);
            remaining.and(view.staleRows());
        }
        view.forEachLive(remaining, Row.PAYLOAD, offerStored);
        return top.bestFirst();
    }

    private void offerSplit(IndexView view, RoaringBitmap rows, TopScores top) throws IOException {
        var split = new SplitTexts(view, field, rows);
        if (field.isNested()) {
            view.forEachLive(split.withAny(tokens), row -> offerStored(row, top));
            return;
        }
        Map<Integer, Integer> lengths = split.lengths();
        Map<Integer, Double> scores = new HashMap<>();
        split.forEachCount(
                tokens,
                (position, row, count) -> scores.merge(
                        row, weights[position] * saturation.of(count, lengths.getOrDefault(row, 0)), Double::sum));
        scores.forEach(top::offer);
    }

    private void offerStored(int row, TopScores top) {
        double[] best = {Double.NEGATIVE_INFINITY};
        readDocuments(row, (counts, length) -> {
            double score = 0;
            for (Map.Entry<Integer, Integer> count : counts.entrySet()) {
                score += weights[count.getKey()] * saturation.of(count.getValue(), length);
            }
            best[0] = counts.isEmpty() ? best[0] : Math.max(best[0], score);
        });
        if (Double.isFinite(best[0])) {
            top.offer(row, best[0]);
        }
    }

    /** Reports each document of a row that has a token: the counts of the query's tokens by position, and its length. */
    private void readDocuments(int row, ObjIntConsumer<SortedMap<Integer, Integer>> action) {
        IndexView view = searcher.view();
        for (List<JsonNode> values : field.documents(payloads.read(view.store(), row, view.meter()))) {
            SortedMap<Integer, Integer> counts = new TreeMap<>();
            int[] length = {0};
            ScoredField.anyToken(values, analyzer, token -> {
                view.meter().charge(TOKEN_COST);
                length[0]++;
                int position = Collections.binarySearch(tokens, token);
                if (position >= 0) {
                    counts.merge(position, 1, Integer::sum);
                }
                return false;
            });
            if (length[0] > 0) {
                action.accept(counts, ScoredField.round(length[0]));
            }
        }
    }

    private static boolean areFew(IndexView view, RoaringBitmap rows) {
        return !rows.cardinalityExceeds(view.store().size() / FEW_DIVISOR);
    }

    private void forEachTerm(IndexSegment segment, String name, TermAction action) throws IOException {
        boolean remembers = name.equals(field.name()) && tokens.size() <= MaxScoreSearch.MAX_POSTING_LISTS;
        @Nullable TermState[] known = remembers ? termStates.get(segment) : null;
        @Nullable TermState[] found = new TermState[tokens.size()];
        TermsEnum terms = segment.terms(name);
        for (int position = 0; position < tokens.size(); position++) {
            searcher.view().meter().charge(IndexSegment.SEEK_COST);
            String token = tokens.get(position);
            if (known == null && terms.seekExact(new BytesRef(token))) {
                found[position] = terms.termState();
                action.accept(position, terms);
            } else if (known != null && known[position] != null) {
                terms.seekExact(new BytesRef(token), known[position]);
                action.accept(position, terms);
            }
        }
        if (remembers) {
            termStates.putIfAbsent(segment, found);
        }
    }
}
