package io.grape.engine.index;

import io.grape.model.Vector;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Int2IntHashMap;
import org.apache.lucene.index.FreqAndNormBuffer;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.FixedBitSet;
import org.roaringbitmap.RoaringBitmap;

/**
 * Exact search of one sparse column. A score is the sum of the products as doubles in ascending order of index, rounded to a
 * float. It depends neither on indexing progress nor on pruning.
 */
final class SparseSearch {
    /** A selection with a smaller share of the rows is faster to score from its stored vectors. */
    private static final int MIN_SELECTIVITY_DIVISOR = 256;

    /**
     * From this many terms on, common ones are read with rounded weights. Every document that may be among the best is then
     * scored again from its vector, which is slow if many tie, as they can for a few terms.
     */
    private static final int MIN_ROUNDED_TERMS = 16;

    /** Reading a stored vector costs about as much as this many postings, and one more for each of its terms. */
    private static final int POSTINGS_PER_ROW = 64;

    private static final int SLOTS_PER_TERM = 32;
    private static final int MAX_SPREAD_TERMS = 128;

    private static final Comparator<IndexSegment> LARGEST_FIRST =
            Comparator.comparingInt(segment -> -segment.reader().maxDoc());

    private final IndexView view;
    private final Column column;
    private final String field;
    private final List<SparseField> weightFields;
    private final Row stored = new Row();

    /** Receives the term of the index at a position of the query. */
    @FunctionalInterface
    private interface TermAction {
        void accept(int position, TermsEnum term, int sign, int maxFrequency) throws IOException;
    }

    SparseSearch(IndexView view, int columnId) {
        this.view = view.hasSparseColumn(columnId) ? view : view.withoutIndex();
        this.column = Column.sparse(columnId);
        this.field = IndexLayout.sparseField(columnId);
        this.weightFields = SparseField.of(columnId);
    }

    SparseStatistics statistics(int[] indices, VisibleRows visible) throws IOException {
        return visible.areFew()
                ? count(indices, new RoaringBitmap(), visible.rows(), false)
                : count(
                        indices,
                        visible.retain(view.currentRows()),
                        visible.retain(view.staleRows()),
                        visible.isEveryPoint());
    }

    /** Counts within the given live rows. */
    SparseStatistics statistics(int[] indices, RoaringBitmap rows) throws IOException {
        RoaringBitmap current = rows.cardinalityExceeds(view.store().size() / MIN_SELECTIVITY_DIVISOR)
                ? RoaringBitmap.and(rows, view.currentRows())
                : new RoaringBitmap();
        return count(indices, current, RoaringBitmap.andNot(rows, current), false);
    }

    /** Counts the {@code current} rows in the postings, and reads the {@code unindexed} ones. */
    private SparseStatistics count(int[] indices, RoaringBitmap current, RoaringBitmap unindexed, boolean isEveryPoint)
            throws IOException {
        Int2IntHashMap positions = positions(indices);
        long[] frequencies = new long[indices.length];
        long[] points = {0};
        if (!current.isEmpty()) {
            List<String> maxima =
                    weightFields.stream().map(SparseField::maximumName).toList();
            points[0] = RoaringBitmap.andNotCardinality(current, new FieldPostings(view, field).withoutPoints(maxima));
            if (isEveryPoint) {
                countCurrent(indices, frequencies);
            } else {
                countWithin(current, indices, frequencies);
            }
        }
        view.forEachLive(unindexed, row -> {
            int[] storedIndices = read(row).sparseIndices(column);
            points[0] += storedIndices.length > 0 ? 1 : 0;
            for (int index : storedIndices) {
                int position = positions.get(index);
                if (position >= 0) {
                    frequencies[position]++;
                }
            }
        });
        return new SparseStatistics(
                points[0],
                Arrays.stream(indices)
                        .mapToLong(index -> frequencies[positions.get(index)])
                        .toArray());
    }

    private void countCurrent(int[] indices, long[] frequencies) throws IOException {
        RoaringBitmap outdated = RoaringBitmap.and(view.indexedRows(), view.staleRows());
        for (IndexSegment segment : view.segments()) {
            FixedBitSet docs = segment.liveDocsExcept(outdated);
            forEachTerm(
                    segment,
                    indices,
                    (position, term, _, _) -> frequencies[position] +=
                            docs == null ? term.docFreq() : segment.countDocs(term, docs, view.meter()));
        }
    }

    /** Reads only the query's postings, whereas {@link #countCurrent} would look up every row that is left out. */
    private void countWithin(RoaringBitmap rows, int[] indices, long[] frequencies) throws IOException {
        for (IndexSegment segment : view.segments()) {
            forEachTerm(
                    segment,
                    indices,
                    (position, term, _, _) -> frequencies[position] += segment.count(term, rows, view.meter()));
        }
    }

    List<ScoredRow> topK(Vector.Sparse query, int k, RowSelection selection) throws IOException {
        TopScores top = new TopScores(view, k, selection);
        Int2IntHashMap positions = positions(query.indices());
        IntConsumer offerStored = row -> offerStored(row, query, positions, top);
        RoaringBitmap remaining = selection.candidates();
        if (query.indices().length <= MaxScoreSearch.MAX_POSTING_LISTS
                && remaining.cardinalityExceeds(view.store().size() / MIN_SELECTIVITY_DIVISOR)
                && searchPostings(query, remaining, selection.isAll(), top, offerStored)) {
            remaining.and(view.staleRows());
        }
        view.forEachLive(remaining, offerStored);
        return top.bestFirst();
    }

    /** Offers those of the rows that are current, or returns false if their vectors cost less to read than the postings. */
    private boolean searchPostings(
            Vector.Sparse query, RoaringBitmap rows, boolean areAll, TopScores top, IntConsumer offerStored)
            throws IOException {
        MaxScoreSearch search = new MaxScoreSearch(view.meter());
        boolean isDecided = areAll;
        // The largest segment stands for all in the decision, and gives the others a high threshold.
        for (IndexSegment segment :
                view.segments().stream().sorted(LARGEST_FIRST).toList()) {
            List<MaxScoreSearch.Postings> lists = open(segment, query);
            if (!isDecided && MaxScoreSearch.countPostings(lists) >= costOfVectors(segment, rows)) {
                return false;
            }
            isDecided = true;
            search.search(lists, segment.reader().maxDoc(), top.collector(segment, rows, false, offerStored));
        }
        top.resolve(offerStored);
        return true;
    }

    /** Estimates, in postings, the cost of reading a segment's share of the vectors of some rows. */
    private double costOfVectors(IndexSegment segment, RoaringBitmap rows) throws IOException {
        long cost = (long) POSTINGS_PER_ROW * segment.reader().maxDoc();
        for (SparseField weights : weightFields) {
            cost += segment.reader().getSumDocFreq(weights.name());
        }
        return (double) cost
                * rows.getLongCardinality()
                / Math.max(1, view.store().size());
    }

    private void offerStored(int row, Vector.Sparse query, Int2IntHashMap positions, TopScores top) {
        int[] indices = read(row).sparseIndices(column);
        float[] weights = stored.sparseWeights(column);
        double score = 0;
        boolean overlaps = false;
        for (int i = 0; i < indices.length; i++) {
            int position = positions.get(indices[i]);
            if (position >= 0) {
                score += (double) query.values()[position] * weights[i];
                overlaps = true;
            }
        }
        if (overlaps) {
            top.offer(row, score);
        }
    }

    /** The magnitudes of the weights in a {@link SparseField} of one segment. */
    private record Weights(int maxFrequency) implements MaxScoreSearch.Magnitudes {
        @Override
        public double of(int frequency) {
            return SparseField.magnitude(frequency);
        }

        @Override
        public double max() {
            return of(maxFrequency);
        }

        @Override
        public double max(FreqAndNormBuffer ascending) {
            return of(Math.min(maxFrequency, ascending.freqs[ascending.size - 1]));
        }
    }

    private List<MaxScoreSearch.Postings> open(IndexSegment segment, Vector.Sparse query) throws IOException {
        List<MaxScoreSearch.Postings> lists = new ArrayList<>();
        forEachTerm(
                segment,
                query.indices(),
                (position, term, sign, maxFrequency) -> lists.add(new MaxScoreSearch.Postings(
                        term.impacts(PostingsEnum.FREQS),
                        (double) sign * query.values()[position],
                        new Weights(maxFrequency))));
        if (query.indices().length >= MIN_ROUNDED_TERMS) {
            lists.forEach(MaxScoreSearch.Postings::allowRounding);
        }
        return lists;
    }

    private void forEachTerm(IndexSegment segment, int[] indices, TermAction action) throws IOException {
        for (SparseField weights : weightFields) {
            int maxFrequency = weights.maxFrequency(segment);
            TermsEnum terms = segment.terms(weights.name());
            for (int i = 0; i < indices.length && maxFrequency > 0; i++) {
                view.meter().charge(IndexSegment.SEEK_COST);
                if (terms.seekExact(IndexLayout.sparseTerm(indices[i]))) {
                    action.accept(i, terms, weights.sign(), maxFrequency);
                }
            }
        }
    }

    private Row read(int row) {
        view.store().read(row, column.id(), stored);
        view.meter().charge(IndexSegment.DOCUMENT_COST * (8L + stored.length(column.id()) / Long.BYTES));
        return stored;
    }

    private static Int2IntHashMap positions(int[] indices) {
        // Most lookups miss, and in a nearly empty table the CPU predicts that they end at the first slot.
        int capacity = Math.min(indices.length, MAX_SPREAD_TERMS) * SLOTS_PER_TERM;
        Int2IntHashMap positions = new Int2IntHashMap(capacity, Hashing.DEFAULT_LOAD_FACTOR, -1);
        for (int i = 0; i < indices.length; i++) {
            positions.put(indices[i], i);
        }
        return positions;
    }
}
