package io.grape.engine.index;

import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import org.agrona.collections.IntArrayList;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PointValues.Relation;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.SortedSetDocValues;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.DocIdSetBuilder;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Reads one Lucene segment in terms of row numbers. Thread-safe.
 *
 * @param firstRow the row of document 0 if the documents are consecutive rows, as after a bulk load; otherwise -1
 */
record IndexSegment(LeafReader reader, int firstRow) {
    /** Cost of visiting one document, in the units of a work meter. */
    static final int DOCUMENT_COST = 64;

    /** Cost of finding one term or tree node. */
    static final int SEEK_COST = 4096;

    private static final int CHARGE_INTERVAL = 1024;

    /** Reading the next term of a dictionary costs about as much as reading the values of this many documents. */
    private static final int DOCUMENTS_PER_TERM = 4;

    /** With more terms per document, counters would mostly stay zero, and each value is reported on its own. */
    private static final int MAX_COUNTERS_PER_DOCUMENT = 64;

    /** Bounds the memory of the counters for the terms. */
    private static final int MAX_COUNTERS = 1 << 20;

    /** Maps documents, in any order, to rows. Not thread-safe. */
    final class RowLookup {
        private final @Nullable Bits live = reader.getLiveDocs();
        private @Nullable NumericDocValues rows;

        /** Returns the row of a document, or {@link StoreView#NO_ROW} if the document is deleted. */
        int row(int doc) throws IOException {
            if (live != null && !live.get(doc)) {
                return StoreView.NO_ROW;
            }
            if (firstRow >= 0) {
                return firstRow + doc;
            }
            if (rows == null || rows.docID() > doc) {
                rows = DocValues.getNumeric(reader, DocumentBuilder.ROW);
            }
            return rows.advanceExact(doc) ? (int) rows.longValue() : StoreView.NO_ROW;
        }
    }

    static IndexSegment of(LeafReader reader) throws IOException {
        NumericDocValues rows = DocValues.getNumeric(reader, DocumentBuilder.ROW);
        int first = rows.advanceExact(0) ? (int) rows.longValue() : -1;
        for (int doc = 1; doc < reader.maxDoc(); doc++) {
            if (!rows.advanceExact(doc) || rows.longValue() != (long) first + doc) {
                return new IndexSegment(reader, -1);
            }
        }
        return new IndexSegment(reader, first);
    }

    RowLookup rowLookup() {
        return new RowLookup();
    }

    TermsEnum terms(String field) throws IOException {
        return Terms.getTerms(reader, field).iterator();
    }

    /** Returns true only if every document is live and its row is in {@code rows}. */
    boolean isWithin(RoaringBitmap rows) {
        return firstRow >= 0 && !reader.hasDeletions() && rows.contains(firstRow, (long) firstRow + reader.maxDoc());
    }

    /** Returns the live documents except those of the given rows, or null if that is every document. */
    @Nullable
    FixedBitSet liveDocsExcept(RoaringBitmap rows) throws IOException {
        RoaringBitmap excluded = firstRow < 0 ? rows : rows.selectRange(firstRow, (long) firstRow + reader.maxDoc());
        Bits live = reader.getLiveDocs();
        if (live == null && excluded.isEmpty()) {
            return null;
        }
        FixedBitSet docs = new FixedBitSet(reader.maxDoc());
        docs.set(0, docs.length());
        if (live != null) {
            live.applyMask(docs, 0);
        }
        for (int doc : docsOf(excluded)) {
            docs.clear(doc);
        }
        return docs;
    }

    /** Returns the documents of the given rows in ascending order, including deleted ones. */
    int[] docsOf(RoaringBitmap rows) throws IOException {
        if (firstRow >= 0) {
            int[] docs = rows.selectRange(firstRow, (long) firstRow + reader.maxDoc())
                    .toArray();
            Arrays.setAll(docs, i -> docs[i] - firstRow);
            return docs;
        }
        if (rows.isEmpty()) {
            return new int[0];
        }
        DocIdSetBuilder builder = new DocIdSetBuilder(reader.maxDoc());
        reader.getPointValues(DocumentBuilder.ROW)
                .intersect(new FieldPostings.PointCollector(
                        (min, max) -> relate(rows, min, max), builder, WorkMeter.UNLIMITED));
        IntArrayList docs = new IntArrayList();
        for (DocIdSetIterator found = builder.build().iterator(); found.nextDoc() != DocIdSetIterator.NO_MORE_DOCS; ) {
            docs.addInt(found.docID());
        }
        return docs.toIntArray();
    }

    private static Relation relate(RoaringBitmap rows, byte[] packedMin, byte[] packedMax) {
        int min = IntPoint.decodeDimension(packedMin, 0);
        int max = IntPoint.decodeDimension(packedMax, 0);
        return FieldPostings.relation(min == max ? rows.contains(min) : rows.intersects(min, max + 1L), min == max);
    }

    /** Returns how many of {@code docs} have the current term. Lucene copies dense postings a word at a time. */
    int countDocs(TermsEnum term, FixedBitSet docs, WorkMeter meter) throws IOException {
        meter.charge((long) term.docFreq() * Long.BYTES + docs.length() / Byte.SIZE);
        FixedBitSet postings = new FixedBitSet(docs.length());
        postings.or(term.postings(null, PostingsEnum.NONE));
        return (int) FixedBitSet.intersectionCount(postings, docs);
    }

    /** Passes the rows of the live documents to an action. */
    void forEachRow(DocIdSetIterator docs, WorkMeter meter, IntConsumer action) throws IOException {
        RowLookup lookup = rowLookup();
        long visited = 0;
        for (int doc = docs.nextDoc(); doc != DocIdSetIterator.NO_MORE_DOCS; doc = docs.nextDoc()) {
            int row = lookup.row(doc);
            if (row != StoreView.NO_ROW) {
                action.accept(row);
            }
            if (++visited % CHARGE_INTERVAL == 0) {
                meter.charge((long) CHARGE_INTERVAL * DOCUMENT_COST);
            }
        }
        meter.charge(visited % CHARGE_INTERVAL * DOCUMENT_COST);
    }

    /** Returns how many of {@code rows} have the current term. */
    int count(TermsEnum term, RoaringBitmap rows, WorkMeter meter) throws IOException {
        meter.charge(SEEK_COST);
        if (isWithin(rows)) {
            return term.docFreq();
        }
        int[] count = {0};
        forEachRow(term.postings(null, PostingsEnum.NONE), meter, row -> count[0] += rows.contains(row) ? 1 : 0);
        return count[0];
    }

    /**
     * Reports the terms of a field with doc values that some of {@code rows} have, with numbers that add up to their counts. It
     * reads the values of those rows, or else every term and the values or postings of the other rows, whichever costs less.
     *
     * @param excluded the indexed rows that are not in {@code rows}
     */
    void countTerms(
            String field, RoaringBitmap rows, RoaringBitmap excluded, WorkMeter meter, ObjIntConsumer<BytesRef> counts)
            throws IOException {
        SortedSetDocValues values = DocValues.getSortedSet(reader, field);
        long termCount = values.getValueCount();
        long matches = firstRow >= 0
                ? rows.rangeCardinality(firstRow, (long) firstRow + reader.maxDoc())
                : reader.numDocs()
                        * rows.getLongCardinality()
                        / (rows.getLongCardinality() + excluded.getLongCardinality());
        boolean hasCounters = termCount <= MAX_COUNTERS;
        // The ordinals of the doc values are positions among the terms only if both have the same set.
        boolean subtracts =
                hasCounters && termCount == Terms.getTerms(reader, field).size();
        long costOfMatches = hasCounters
                ? matches + DOCUMENTS_PER_TERM * Math.min(matches, termCount)
                : matches * (SEEK_COST / DOCUMENT_COST);
        long costOfTerms = DOCUMENTS_PER_TERM * termCount + reader.maxDoc() - (subtracts ? matches : 0);
        if (costOfMatches < costOfTerms) {
            countMatches(values, docsOf(rows), meter, counts);
            return;
        }
        int[] surplus = subtracts ? countOtherDocs(values, liveDocsExcept(excluded), meter) : null;
        TermsEnum terms = terms(field);
        for (int ordinal = 0; terms.next() != null; ordinal++) {
            int count = surplus == null ? count(terms, rows, meter) : terms.docFreq() - surplus[ordinal];
            meter.charge(surplus == null ? 0 : SEEK_COST);
            if (count > 0) {
                counts.accept(terms.term(), count);
            }
        }
    }

    /** Reports the values of those documents that are live. */
    private void countMatches(SortedSetDocValues values, int[] docs, WorkMeter meter, ObjIntConsumer<BytesRef> action)
            throws IOException {
        boolean hasCounters =
                values.getValueCount() <= Math.min(MAX_COUNTERS, (long) docs.length * MAX_COUNTERS_PER_DOCUMENT);
        int[] counts = new int[hasCounters ? (int) values.getValueCount() : 0];
        Bits live = reader.getLiveDocs();
        long unchargedCost = 0;
        for (int doc : docs) {
            int valueCount = (live == null || live.get(doc)) && values.advanceExact(doc) ? values.docValueCount() : 0;
            // A call of the meter costs nearly as much as a document.
            unchargedCost += (long) Math.max(1, valueCount) * DOCUMENT_COST;
            if (unchargedCost >= SEEK_COST) {
                meter.charge(unchargedCost);
                unchargedCost = 0;
            }
            for (int left = valueCount; left > 0; left--) {
                if (hasCounters) {
                    counts[(int) values.nextOrd()]++;
                } else {
                    meter.charge(SEEK_COST);
                    action.accept(values.lookupOrd(values.nextOrd()), 1);
                }
            }
        }
        meter.charge(unchargedCost);
        for (int ordinal = 0; ordinal < counts.length; ordinal++) {
            if (counts[ordinal] > 0) {
                meter.charge(SEEK_COST);
                action.accept(values.lookupOrd(ordinal), counts[ordinal]);
            }
        }
    }

    /** Counts, by ordinal, the values of the documents that are not in {@code docs}, which it overwrites. Null stands for all. */
    private static int[] countOtherDocs(SortedSetDocValues values, @Nullable FixedBitSet docs, WorkMeter meter)
            throws IOException {
        int[] counts = new int[(int) values.getValueCount()];
        if (docs == null) {
            return counts;
        }
        docs.flip(0, docs.length());
        DocIdSetIterator others = new BitSetIterator(docs, 0);
        while (others.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            int valueCount = values.advanceExact(others.docID()) ? values.docValueCount() : 0;
            meter.charge((long) Math.max(1, valueCount) * DOCUMENT_COST);
            for (int left = valueCount; left > 0; left--) {
                counts[(int) values.nextOrd()]++;
            }
        }
        return counts;
    }
}
