package io.grape.store.text;

import io.grape.codecs.FeatureVersion;
import io.grape.model.Bm25;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;

/**
 * Converts text to sparse vectors whose dot product, after IDF weighting, is the BM25 score (Robertson and Zaragoza,
 * 2009). As in the {@code qdrant/bm25} model, a token's index is the absolute value of its 32-bit MurmurHash3.
 * Deterministic and thread-safe.
 */
public final class Bm25Embedder {
    /** Longest prefix that the prefix tokenizer yields, in characters. It bounds the work for one word. */
    private static final int MAX_PREFIX_LENGTH = 256;

    private Bm25Embedder() {}

    /**
     * Returns the saturated, length-normalised frequency of each token.
     *
     * @param featureVersion the {@link FeatureVersion} whose tokens are used
     * @throws ModelException if the text has more distinct tokens than a sparse vector can hold
     */
    public static Vector.Sparse document(Vector.Text text, int featureVersion) {
        Bm25 options = text.options();
        TextAnalyzer analyzer = new TextAnalyzer(options.analysis(), featureVersion);
        Map<Integer, Integer> counts = new HashMap<>();
        for (String token : analyzer.documentTokens(text.text())) {
            count(token, counts);
            if (analyzer.matchesPrefixes()) {
                int longest = Math.min(MAX_PREFIX_LENGTH, token.codePointCount(0, token.length()) - 1);
                for (int length = Math.max(1, options.analysis().minTokenLength()); length <= longest; length++) {
                    count(token.substring(0, token.offsetByCodePoints(0, length)), counts);
                }
            }
        }
        double tokens =
                counts.values().stream().mapToDouble(Integer::doubleValue).sum();
        double saturation = options.k() * (1 - options.b() + options.b() * tokens / options.averageLength());
        int[] indices = new int[counts.size()];
        float[] weights = new float[indices.length];
        int next = 0;
        for (Map.Entry<Integer, Integer> count : counts.entrySet()) {
            indices[next] = count.getKey();
            weights[next++] = (float) (count.getValue() * (options.k() + 1) / (saturation + count.getValue()));
        }
        return Vector.sparse(indices, weights);
    }

    /**
     * Returns weight 1 for each distinct token.
     *
     * @throws ModelException if the text has more distinct tokens than a sparse vector can hold
     */
    public static Vector.Sparse query(Vector.Text text) {
        Map<Integer, Integer> counts = new HashMap<>();
        new TextAnalyzer(text.options().analysis()).queryTokens(text.text()).forEach(token -> count(token, counts));
        float[] weights = new float[counts.size()];
        Arrays.fill(weights, 1);
        return Vector.sparse(
                counts.keySet().stream().mapToInt(Integer::intValue).toArray(), weights);
    }

    private static void count(String token, Map<Integer, Integer> counts) {
        // Indices are unsigned, so the result is also right for Integer.MIN_VALUE.
        counts.merge(Math.abs(StringHelper.murmurhash3_x86_32(new BytesRef(token), 0)), 1, Integer::sum);
        if (counts.size() > Vector.MAX_COMPONENTS) {
            throw ModelException.invalid(
                    "text has more than " + Vector.MAX_COMPONENTS + " distinct tokens; split it into passages");
        }
    }
}
