package io.grape.vectors.tokens;

import io.grape.vectors.graph.Rotation;
import io.grape.vectors.kernel.TokenScan;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorValidator;
import java.util.Arrays;
import java.util.List;
import org.agrona.BitUtil;

/**
 * Pads, rotates and centers tokens. For transformed q and t, the similarity is {@code <q, t> + offset(t)}, apart from a positive
 * scale and a term that depends on q alone. Immutable.
 */
final class TokenSpace {
    private static final long SEED = 0x746F6B656EL;

    private final Metric metric;
    private final Rotation rotation;
    private final float[] center;

    /** Creates a space around the mean of a sample. */
    TokenSpace(Column column, List<float[]> sample) {
        this.metric = column.metric();
        this.center = new float[BitUtil.align(column.dimension(), TokenScan.CHUNK_DIMENSIONS)];
        this.rotation = new Rotation(center.length, SEED);
        double[] sums = new double[center.length];
        for (float[] token : sample) {
            float[] rotated = transform(token);
            Arrays.setAll(sums, i -> sums[i] + rotated[i]);
        }
        for (int i = 0; i < center.length; i++) {
            center[i] = (float) (sums[i] / sample.size());
        }
    }

    /** Returns the dimension of transformed tokens. */
    int dimension() {
        return center.length;
    }

    float[] transform(float[] token) {
        float[] vector = Arrays.copyOf(token, center.length);
        float scale = metric == Metric.COSINE ? VectorValidator.unitScale(dot(vector, vector)) : 1;
        rotation.apply(vector);
        for (int i = 0; i < vector.length; i++) {
            vector[i] = scale * vector[i] - center[i];
        }
        return vector;
    }

    float offset(float[] transformed) {
        return metric == Metric.EUCLIDEAN ? -dot(transformed, transformed) / 2 : dot(center, transformed);
    }

    static float dot(float[] a, float[] b) {
        float sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += a[i] * b[i];
        }
        return sum;
    }
}
