package io.grape.engine.index;

import java.io.IOException;
import java.util.List;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.TwoPhaseIterator;
import org.apache.lucene.util.DocIdSetBuilder;
import org.roaringbitmap.RoaringBitmap;

/**
 * The Lucene field with the positions of a text's {@linkplain io.grape.engine.text.TextAnalyzer#anyPhraseToken phrase tokens}. It is
 * apart from the field of the other text conditions, whose tokens can overlap and whose frequencies can be scores.
 */
record PhraseField(String name) {
    /** Stands between two strings, and for a token that is not a term. No query has an empty token. */
    static final String GAP = "";

    /** Each token opens a posting list. The words of a longer phrase are rarely all in one text anyway. */
    private static final int MAX_TOKENS = 32;

    /** @param variant position among the analyzer's {@linkplain io.grape.engine.text.TextAnalyzer#variants variants} */
    static PhraseField of(IndexedField field, int variant) {
        return new PhraseField(field.name() + "-positions-" + variant);
    }

    static boolean canFind(List<String> phrase) {
        return phrase.size() <= MAX_TOKENS && phrase.stream().allMatch(IndexedField::isTerm);
    }

    /** Returns the rows that have a phrase of at least two tokens, except those with {@link Flag#NO_POSITIONS}. */
    RoaringBitmap find(IndexView view, List<String> phrase) throws IOException {
        PhraseQuery query = new PhraseQuery(name, phrase.toArray(String[]::new));
        return new FieldPostings(view, name).collect((segment, docs) -> {
            view.meter().charge((long) phrase.size() * IndexSegment.SEEK_COST);
            Scorer scorer = query.createWeight(new IndexSearcher(segment.reader()), ScoreMode.COMPLETE_NO_SCORES, 1)
                    .scorer(segment.reader().getContext());
            if (scorer == null) {
                return;
            }
            TwoPhaseIterator matcher = scorer.twoPhaseIterator();
            DocIdSetIterator candidates = matcher.approximation();
            DocIdSetBuilder.BulkAdder adder = docs.grow((int) candidates.cost());
            while (candidates.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                view.meter().charge((long) phrase.size() * IndexSegment.DOCUMENT_COST);
                if (matcher.matches()) {
                    adder.add(candidates.docID());
                }
            }
        });
    }
}
