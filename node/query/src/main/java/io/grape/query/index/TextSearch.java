package io.grape.query.index;

import io.grape.model.query.Query;
import io.grape.model.stage.StageResult;
import io.grape.query.filter.PayloadReader;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.StoreView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.apache.lucene.index.FreqAndNormBuffer;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermState;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;
import tools.jackson.databind.JsonNode;

/**
 * Exact BM25 search of a {@link ScoredField}. A score is the sum of the tokens' shares as doubles in their order, rounded to a
 * float. It depends neither on indexing progress nor on pruning. Not thread-safe.
 */
final class TextSearch {
    /** The documents of a smaller share of the rows are faster to look up in the postings than to come across. */
    private static final int FEW_DIVISOR = 256;

    /** Cost of analyzing one stored token, in the units of a work meter. */
    private static final int TOKEN_COST = 2048;

    private final IndexView view;
    private final QueryTokens query;
    private final IndexedField field;
    private final PayloadReader payloads;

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

    TextSearch(IndexView view, QueryTokens query) {
        this.view = view.field(query.field.path()) == null ? view.withoutIndex() : view;
        this.query = query;
        this.field = query.field;
        this.payloads = new PayloadReader().require(field.path());
    }

    StageResult.Statistics statistics(VisibleRows visible) throws IOException {
        return count(visible.retain(view.currentRows()), visible.retain(view.staleRows()), visible.isEveryPoint());
    }

    /** Counts within the given live rows. */
    StageResult.Statistics statistics(RoaringBitmap rows) throws IOException {
        return count(RoaringBitmap.andNot(rows, view.staleRows()), RoaringBitmap.and(rows, view.staleRows()), false);
    }

    private StageResult.Statistics count(RoaringBitmap current, RoaringBitmap stale, boolean isEveryPoint)
            throws IOException {
        int totalLength = query.size();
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
            countFrequencies(current, isEveryPoint, sums);
        }
        RoaringBitmap unindexed = RoaringBitmap.or(stale, RoaringBitmap.and(current, rowsWithoutPostings()));
        view.forEachLive(
                unindexed,
                Row.PAYLOAD,
                row -> readDocuments(row, (counts, length) -> {
                    counts.keySet().forEach(position -> sums[position]++);
                    sums[totalLength] += length;
                    sums[documents]++;
                }));
        return new StageResult.Statistics(
                sums[documents], Arrays.stream(sums, 0, documents).boxed().toList());
    }

    private void countFrequencies(RoaringBitmap rows, boolean isEveryPoint, long[] frequencies) throws IOException {
        String name = field.isNested() ? ScoredField.objectsName(field) : field.name();
        RoaringBitmap outdated = RoaringBitmap.and(view.indexedRows(), view.staleRows());
        boolean areFew = areFew(rows);
        for (IndexSegment segment : view.segments()) {
            TermAction add;
            if (areFew) {
                int[] docs = segment.docsOf(rows);
                add = (position, term) -> frequencies[position] += countAmong(term, segment, docs);
            } else if (field.isNested()) {
                add = (position, term) -> frequencies[position] += countObjects(term, segment, rows);
            } else if (isEveryPoint) {
                FixedBitSet docs = segment.liveDocsExcept(outdated);
                add = (position, term) -> frequencies[position] +=
                        docs == null ? term.docFreq() : segment.countDocs(term, docs, view.meter());
            } else {
                add = (position, term) -> frequencies[position] += segment.count(term, rows, view.meter());
            }
            forEachTerm(segment, name, add);
        }
    }

    private long countAmong(TermsEnum term, IndexSegment segment, int[] docs) throws IOException {
        view.meter().charge((long) docs.length * IndexSegment.DOCUMENT_COST);
        PostingsEnum postings = term.postings(null, field.isNested() ? PostingsEnum.FREQS : PostingsEnum.NONE);
        IndexSegment.RowLookup lookup = segment.rowLookup();
        long count = 0;
        for (int doc : docs) {
            if ((postings.docID() < doc ? postings.advance(doc) : postings.docID()) == doc
                    && lookup.row(doc) != StoreView.NO_ROW) {
                count += field.isNested() ? postings.freq() : 1;
            }
        }
        return count;
    }

    private long countObjects(TermsEnum term, IndexSegment segment, RoaringBitmap rows) throws IOException {
        if (segment.isWithin(rows)) {
            return term.totalTermFreq();
        }
        view.meter().charge((long) term.docFreq() * IndexSegment.DOCUMENT_COST);
        PostingsEnum postings = term.postings(null, PostingsEnum.FREQS);
        IndexSegment.RowLookup lookup = segment.rowLookup();
        long count = 0;
        while (postings.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            int row = lookup.row(postings.docID());
            count += row != StoreView.NO_ROW && rows.contains(row) ? postings.freq() : 0;
        }
        return count;
    }

    List<ScoredRow> topK(StageResult.Statistics statistics, int k, RowSelection selection) throws IOException {
        double[] weights = IntStream.range(0, query.size())
                .mapToDouble(position -> statistics.idf(position) * (query.query.k() + 1.0))
                .toArray();
        Saturation saturation = saturation(query.query, statistics);
        TopScores top = new TopScores(view, k, selection);
        IntConsumer offerStored = row -> offerStored(row, weights, saturation, top);
        RoaringBitmap remaining = query.size() == 0 ? new RoaringBitmap() : selection.candidates();
        if (query.size() <= MaxScoreSearch.MAX_POSTING_LISTS) {
            MaxScoreSearch search = areFew(remaining) ? null : new MaxScoreSearch(view.meter());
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
            remaining.and(RoaringBitmap.or(view.staleRows(), rowsWithoutPostings()));
        }
        view.forEachLive(remaining, Row.PAYLOAD, offerStored);
        return top.bestFirst();
    }

    /** Without any document in the corpus, every length counts as average. */
    private static Saturation saturation(Query.Text text, StageResult.Statistics statistics) {
        double k = text.k();
        long totalLength = statistics.frequencies().getLast();
        return totalLength <= 0
                ? new Saturation(k, 0)
                : new Saturation(k * (1.0 - text.b()), k * text.b() * statistics.points() / totalLength);
    }

    private void offerStored(int row, double[] weights, Saturation saturation, TopScores top) {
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
        for (List<JsonNode> values : field.documents(payloads.read(view.store(), row, view.meter()))) {
            SortedMap<Integer, Integer> counts = new TreeMap<>();
            int[] length = {0};
            ScoredField.anyToken(values, query.analyzer, token -> {
                view.meter().charge(TOKEN_COST);
                length[0]++;
                int position = Collections.binarySearch(query.tokens, token);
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

    private boolean areFew(RoaringBitmap rows) {
        return !rows.cardinalityExceeds(view.store().size() / FEW_DIVISOR);
    }

    /** Returns the rows whose text the index cannot hold. */
    private RoaringBitmap rowsWithoutPostings() throws IOException {
        return view.segments().isEmpty()
                ? new RoaringBitmap()
                : new FieldPostings(view, field.name()).flagged(Flag.RECHECK);
    }

    private void forEachTerm(IndexSegment segment, String name, TermAction action) throws IOException {
        boolean remembers = name.equals(field.name()) && query.size() <= MaxScoreSearch.MAX_POSTING_LISTS;
        @Nullable TermState[] known = remembers ? query.termStates.get(segment) : null;
        @Nullable TermState[] found = new TermState[query.size()];
        TermsEnum terms = segment.terms(name);
        for (int position = 0; position < query.size(); position++) {
            view.meter().charge(IndexSegment.SEEK_COST);
            String token = query.tokens.get(position);
            if (known == null && IndexedField.isTerm(token) && terms.seekExact(new BytesRef(token))) {
                found[position] = terms.termState();
                action.accept(position, terms);
            } else if (known != null && known[position] != null) {
                terms.seekExact(new BytesRef(token), known[position]);
                action.accept(position, terms);
            }
        }
        if (remembers) {
            query.termStates.putIfAbsent(segment, found);
        }
    }
}
