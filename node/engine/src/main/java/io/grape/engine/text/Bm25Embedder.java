package io.grape.engine.text;

import io.grape.model.Bm25;
import io.grape.model.ModelException;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.schema.Bm25Tokens;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;

/**
 * Converts text to sparse vectors whose dot product, after IDF weighting, is the BM25 score (Robertson and Zaragoza,
 * 2009). As in the {@code qdrant/bm25} model, a token's index is the absolute value of its 32-bit MurmurHash3.
 * Deterministic and thread-safe.
 */
public final class Bm25Embedder {
    private Bm25Embedder() {}

    /**
     * Returns the saturated, length-normalised frequency of each token.
     *
     * @throws ModelException if the text has more distinct tokens than a sparse vector can hold
     */
    public static Vector.Sparse document(Vector.Text text, Bm25Tokens tokens) {
        Bm25 options = text.optionsOrDefault();
        int[] sorted = occurrences(text.text(), options.analysis(), tokens);
        double saturation = options.k() * (1 - options.b() + options.b() * sorted.length / options.averageLength());
        int[] indices = distinct(sorted);
        float[] weights = new float[indices.length];
        int next = 0;
        for (int i = 0; i < indices.length; i++) {
            int count = 0;
            for (; next < sorted.length && sorted[next] == indices[i]; next++) {
                count++;
            }
            weights[i] = (float) (count * (options.k() + 1) / (saturation + count));
        }
        return Vector.sparse(indices, weights);
    }

    /** Returns the index of each token of a document, with repetitions, sorted as signed numbers. */
    public static int[] occurrences(String text, TextAnalysis analysis, Bm25Tokens tokens) {
        TextAnalyzer analyzer = TextAnalyzer.forBm25(analysis, tokens);
        // A map of counts would take ten times the heap for the million prefixes that a text can have.
        IntStream.Builder occurrences = IntStream.builder();
        analyzer.anyScoredToken(text, token -> {
            occurrences.add(indexOf(token));
            return false;
        });
        int[] sorted = occurrences.build().toArray();
        Arrays.sort(sorted);
        return sorted;
    }

    /**
     * Returns weight 1 for each distinct token of any of the given kinds.
     *
     * @throws ModelException if the text has more distinct tokens than a sparse vector can hold
     */
    public static Vector.Sparse query(Vector.Text text, Bm25Tokens... kinds) {
        int[] indices = distinct(Stream.of(kinds)
                .flatMap(kind ->
                        TextAnalyzer.forBm25(text.optionsOrDefault().analysis(), kind)
                                .rankingTokens(text.text())
                                .stream())
                .mapToInt(Bm25Embedder::indexOf)
                .sorted()
                .toArray());
        float[] weights = new float[indices.length];
        Arrays.fill(weights, 1);
        return Vector.sparse(indices, weights);
    }

    private static int indexOf(String token) {
        // Indices are unsigned, so the result is also right for Integer.MIN_VALUE.
        return Math.abs(StringHelper.murmurhash3_x86_32(new BytesRef(token), 0));
    }

    private static int[] distinct(int[] sorted) {
        int[] indices = IntStream.range(0, sorted.length)
                .filter(i -> i == 0 || sorted[i] != sorted[i - 1])
                .map(i -> sorted[i])
                .toArray();
        if (indices.length > Vector.MAX_COMPONENTS) {
            throw ModelException.invalid(
                    "text has more than " + Vector.MAX_COMPONENTS + " distinct tokens; split it into passages");
        }
        return indices;
    }
}
