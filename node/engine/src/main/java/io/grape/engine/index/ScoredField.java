package io.grape.engine.index;

import io.grape.engine.filter.FieldValues;
import io.grape.engine.text.TextAnalyzer;
import java.util.List;
import java.util.function.Predicate;
import org.apache.lucene.index.FieldInvertState;
import org.apache.lucene.search.similarities.BM25Similarity;
import org.apache.lucene.search.similarities.Similarity;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.SmallFloat;
import tools.jackson.databind.JsonNode;

/**
 * The Lucene fields of a text index with scoring.
 *
 * <p>A term frequency holds both the token's count and the document's length, so that scoring reads nothing but postings.
 * Lucene's skip data keeps the best pairs of frequency and norm, which bound the scores of a block for any parameters.
 * A nested index holds the highest count and the lowest length among the objects that have the token, which is only a bound.
 *
 * <p>Each row also has its number of documents and their total length, as a term for each bit that is set. Their sum over
 * any rows then takes one intersection of bitmaps per bit; see O'Neil and Quass (1997).
 */
final class ScoredField {
    /** A row with a more frequent token is {@linkplain Flag#SPLIT split}. */
    static final int MAX_COUNT = Short.MAX_VALUE;

    /** Makes the norm of a document its length, rounded down to one byte. */
    static final Similarity NORMS = new BM25Similarity() {
        @Override
        public long computeNorm(FieldInvertState state) {
            return SmallFloat.intToByte4(length(state.getMaxTermFrequency()));
        }
    };

    /** Lengths keep this many leading bits, as in Qdrant. With their exponent they fit in 16. */
    private static final int LENGTH_BITS = 13;

    private ScoredField() {}

    /** Tests the tokens of one document's values in order, and returns whether one passed. */
    static boolean anyToken(List<JsonNode> values, TextAnalyzer analyzer, Predicate<String> test) {
        return FieldValues.anyElement(
                values, value -> value.isString() && analyzer.anyScoredToken(value.stringValue(), test));
    }

    /** Returns a length as the index holds it. */
    static int round(int length) {
        return length(frequency(0, length));
    }

    /** Returns what a document with so many tokens adds to the {@linkplain #totalsName totals} of its row. */
    static long totals(int tokens) {
        return tokens == 0 ? 0 : (1L << Integer.SIZE) + round(tokens);
    }

    /** Encodes a count and a length below 2^27. The result rises with the count, and falls with the length. */
    static int frequency(int count, int length) {
        int shift = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(length) - LENGTH_BITS);
        int code = (shift << (LENGTH_BITS - 1)) + (length >> shift);
        return (count << Short.SIZE) | (~code & 0xFFFF);
    }

    static int count(int frequency) {
        return frequency >> Short.SIZE;
    }

    static int length(int frequency) {
        int code = ~frequency & 0xFFFF;
        int shift = (code >> (LENGTH_BITS - 1)) - 1;
        return shift <= 0 ? code : (code - (shift << (LENGTH_BITS - 1))) << shift;
    }

    /** Returns the lowest length that has a norm. */
    static int minLength(long norm) {
        return SmallFloat.byte4ToInt((byte) norm);
    }

    /** Returns the name of the field whose frequencies are the numbers of a row's objects that have each token. */
    static String objectsName(IndexedField field) {
        return field.name() + "-objects";
    }

    /** Returns the name of the field with the bits of a row's total length, and from bit 32 on, of its number of documents. */
    static String totalsName(IndexedField field) {
        return field.name() + "-totals";
    }

    static BytesRef bitTerm(int bit) {
        return new BytesRef(new byte[] {(byte) bit});
    }
}
