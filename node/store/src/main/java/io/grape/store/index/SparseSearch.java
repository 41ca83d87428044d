package io.grape.store.index;

import io.grape.model.Vector;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.StoreView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.agrona.collections.Int2IntHashMap;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BitUtil;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.NumericUtils;
import org.roaringbitmap.RoaringBitmap;

/**
 * Exact search of one sparse column. Products are summed as doubles in ascending order of index, whether they come
 * from postings or from a stored vector, so a score does not depend on indexing progress.
 */
final class SparseSearch {
    /** Number of documents whose scores are accumulated at a time. */
    private static final int WINDOW = 4096;

    /** Each open posting list occupies several kilobytes, so a longer query reads the stored vectors. */
    private static final int MAX_POSTING_LISTS = 2048;

    /** A selection with a smaller share of the rows is faster to score from its stored vectors. */
    private static final int MIN_SELECTIVITY_DIVISOR = 256;

    private final IndexView view;
    private final Column column;
    private final String field;
    private final Row stored = new Row();

    private record WeightedPostings(PostingsEnum postings, double weight) {}

    SparseSearch(IndexView view, int columnId) {
        this.view = view.hasSparseColumn(columnId) ? view : view.withoutIndex();
        this.column = Column.sparse(columnId);
        this.field = IndexLayout.sparseField(columnId);
    }

    SparseStatistics statistics(int[] indices) throws IOException {
        Int2IntHashMap positions = positions(indices);
        long[] frequencies = new long[indices.length];
        long[] points = {0};
        RoaringBitmap current = view.currentRows();
        if (!current.isEmpty()) {
            points[0] = RoaringBitmap.andNotCardinality(current, new FieldPostings(view, field).flagged(Flag.MISSING));
        }
        for (IndexSegment segment : view.segments()) {
            TermsEnum terms = segment.terms(field);
            for (int i = 0; i < indices.length; i++) {
                frequencies[i] += seek(terms, indices[i]) ? segment.count(terms, current, view.meter()) : 0;
            }
        }
        view.forEachLive(view.staleRows(), row -> {
            points[0] += read(row).has(column.id()) ? 1 : 0;
            for (int index : stored.sparseIndices(column)) {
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

    List<ScoredRow> topK(Vector.Sparse query, int k, RowSelection selection) throws IOException {
        TopRows top = new TopRows(view.store(), k, true);
        RoaringBitmap remaining = selection.candidates();
        if (query.indices().length <= MAX_POSTING_LISTS
                && remaining.cardinalityExceeds(view.store().size() / MIN_SELECTIVITY_DIVISOR)) {
            RoaringBitmap current = RoaringBitmap.and(remaining, view.currentRows());
            remaining.andNot(current);
            double[] scores = new double[WINDOW];
            for (IndexSegment segment : view.segments()) {
                scoreSegment(segment, open(segment, query), scores, current, selection, top);
            }
        }
        Int2IntHashMap positions = positions(query.indices());
        view.forEachLive(remaining, row -> {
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
                top.offer(row, key(score), selection);
            }
        });
        return top.bestFirst()
                .map(entry -> new ScoredRow(entry.row(), NumericUtils.sortableIntToFloat((int) entry.key())))
                .toList();
    }

    private List<WeightedPostings> open(IndexSegment segment, Vector.Sparse query) throws IOException {
        List<WeightedPostings> lists = new ArrayList<>();
        TermsEnum terms = segment.terms(field);
        for (int i = 0; i < query.indices().length; i++) {
            if (seek(terms, query.indices()[i])) {
                PostingsEnum postings = terms.postings(null, PostingsEnum.PAYLOADS);
                postings.nextDoc();
                lists.add(new WeightedPostings(postings, query.values()[i]));
            }
        }
        return lists;
    }

    private void scoreSegment(
            IndexSegment segment,
            List<WeightedPostings> lists,
            double[] scores,
            RoaringBitmap current,
            RowSelection selection,
            TopRows top)
            throws IOException {
        IndexSegment.RowLookup lookup = segment.rowLookup();
        BitSet scored = new BitSet(WINDOW);
        for (int base = 0; base < segment.reader().maxDoc() && !lists.isEmpty(); base += WINDOW) {
            for (WeightedPostings list : lists) {
                PostingsEnum postings = list.postings();
                long visited = 1;
                for (int doc = postings.docID(); doc - base < WINDOW; doc = postings.nextDoc(), visited++) {
                    postings.nextPosition();
                    BytesRef weight = postings.getPayload();
                    scores[doc - base] += list.weight() * (float) BitUtil.VH_LE_FLOAT.get(weight.bytes, weight.offset);
                    scored.set(doc - base);
                }
                view.meter().charge(visited * IndexSegment.DOCUMENT_COST);
            }
            for (int slot = scored.nextSetBit(0); slot >= 0; slot = scored.nextSetBit(slot + 1)) {
                long key = key(scores[slot]);
                int row = top.isCompetitive(key) ? lookup.row(base + slot) : StoreView.NO_ROW;
                if (row != StoreView.NO_ROW && current.contains(row)) {
                    top.offer(row, key, selection);
                }
                scores[slot] = 0;
            }
            scored.clear();
        }
    }

    private boolean seek(TermsEnum terms, int index) throws IOException {
        view.meter().charge(IndexSegment.SEEK_COST);
        return terms.seekExact(IndexLayout.sparseTerm(index));
    }

    private Row read(int row) {
        view.store().read(row, column.id(), stored);
        view.meter().charge(IndexSegment.DOCUMENT_COST * (8L + stored.length(column.id()) / Long.BYTES));
        return stored;
    }

    /** Rounds a score to a finite float other than negative zero, and returns a key with the same order. */
    private static long key(double score) {
        return NumericUtils.floatToSortableInt(Math.clamp((float) score, -Float.MAX_VALUE, Float.MAX_VALUE) + 0f);
    }

    private static Int2IntHashMap positions(int[] indices) {
        Int2IntHashMap positions = new Int2IntHashMap(-1);
        for (int i = 0; i < indices.length; i++) {
            positions.put(indices[i], i);
        }
        return positions;
    }
}
