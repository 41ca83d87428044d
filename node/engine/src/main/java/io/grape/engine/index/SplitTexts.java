package io.grape.engine.index;

import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.roaringbitmap.RoaringBitmap;

/** Reads the postings of the rows whose scored text is {@linkplain Flag#SPLIT split} over several documents. Not thread-safe. */
final class SplitTexts {
    private final IndexView view;
    private final IndexedField field;
    private final RoaringBitmap rows;

    /** Receives how often a row has the token at a position of the query. */
    @FunctionalInterface
    interface CountAction {
        void accept(int position, int row, int count);
    }

    /** Finds the split rows among some candidates, apart from stale ones. */
    SplitTexts(IndexView view, IndexedField field, RoaringBitmap candidates) throws IOException {
        this.view = view;
        this.field = field;
        this.rows = view.segments().isEmpty()
                ? new RoaringBitmap()
                : RoaringBitmap.and(new FieldPostings(view, field.name()).flagged(Flag.SPLIT), candidates);
        rows.andNot(view.staleRows());
    }

    /** Reports each token that a row has, in the order of the tokens. */
    void forEachCount(List<String> tokens, CountAction action) throws IOException {
        if (rows.isEmpty()) {
            return;
        }
        Map<IndexSegment, TermsEnum> dictionaries = new HashMap<>();
        for (IndexSegment segment : view.segments()) {
            dictionaries.put(segment, segment.terms(field.partsName()));
        }

        for (int position = 0; position < tokens.size(); position++) {
            Map<Integer, Integer> counts = new HashMap<>();
            for (Map.Entry<IndexSegment, TermsEnum> dictionary : dictionaries.entrySet()) {
                view.meter().charge(IndexSegment.SEEK_COST);
                if (dictionary.getValue().seekExact(new BytesRef(tokens.get(position)))) {
                    addCounts(dictionary.getKey(), dictionary.getValue(), counts);
                }
            }
            for (Map.Entry<Integer, Integer> count : counts.entrySet()) {
                action.accept(position, count.getKey(), count.getValue());
            }
        }
    }

    private void addCounts(IndexSegment segment, TermsEnum term, Map<Integer, Integer> counts) throws IOException {
        view.meter().charge((long) term.docFreq() * IndexSegment.DOCUMENT_COST);
        IndexSegment.RowLookup lookup = segment.rowLookup();
        PostingsEnum postings = term.postings(null, PostingsEnum.FREQS);
        while (postings.nextDoc() != PostingsEnum.NO_MORE_DOCS) {
            int row = lookup.row(postings.docID());
            if (row != StoreView.NO_ROW && rows.contains(row)) {
                counts.merge(row, postings.freq(), Integer::sum);
            }
        }
    }

    /** Returns the rows that have one of the tokens. */
    RoaringBitmap withAny(List<String> tokens) throws IOException {
        RoaringBitmap found = new RoaringBitmap();
        forEachCount(tokens, (_, row, _) -> found.add(row));
        return found;
    }

    /** Returns the length of each row's text, in a field that is not nested. */
    Map<Integer, Integer> lengths() throws IOException {
        Map<Integer, Integer> lengths = new HashMap<>();
        if (!rows.isEmpty()) {
            List<RoaringBitmap> bits = new FieldPostings(view, ScoredField.totalsName(field)).bits();
            for (int bit = 0; bit < Integer.SIZE; bit++) {
                int value = 1 << bit;
                RoaringBitmap.and(bits.get(bit), rows).forEach((int row) -> lengths.merge(row, value, Integer::sum));
            }
        }
        return lengths;
    }
}
