package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.model.Metric;

/**
 * Rules out rows by their 4-bit codes, with a proof instead of a probability.
 *
 * <p>The code stands for a vector c within a distance e of the transformed row x; see {@link CodeBounds}. Likewise, the quantized
 * query p is within a distance d of the transformed query q. The kernel's {@code <p, c>} is a sum of integers, and so is exact.
 * The transform preserves distances, and under the dot product also inner products. By the inequalities of the triangle and of
 * Cauchy and Schwarz:
 *
 * <pre>
 * |q - x| &gt;= |p - c| - d - e
 * &lt;q, x&gt;  &lt;= &lt;p, c&gt; + d |c| + |q| e
 * </pre>
 *
 * <p>A row is ruled out only if its score, as float32 arithmetic computes it, is strictly worse than the threshold. Ties therefore
 * remain. The bounds are computed in float64, and allow for the rounding of the transform and of that score.
 *
 * <p>Not thread-safe. The caller must hold a reader pin and call {@link #prepare} before scoring.
 */
final class BoundedScorer {
    /** The largest squared length of a cosine row that has a bound. Float16 rows are only roughly of unit length. */
    static final double MAX_SQUARED_UNIT = 1.002;

    private static final double FLOAT_ROUNDING = 0x1p-24;

    /** The transform's relative error: four rounds of at most 16 butterflies and two scalings, and the centering. */
    private static final double TRANSFORM_ERROR = 128 * FLOAT_ROUNDING;

    /** Exceeds what underflow can add to a distance: the root of 2^16 times the smallest float. */
    private static final double UNDERFLOW_ERROR = 1e-18;

    /** The float32 sums that a cosine can depend on: the product, and the norm of a uint8 row in the scan and in its bound. */
    private static final int SUMS_PER_COSINE = 3;

    private final CodeBounds bounds;
    private final VerifiedProducts products;
    private final QuantizedScorer codes;
    private final Metric metric;
    private final double summationError;
    private final float[] levels;
    private final int[] sums = new int[CodeBounds.MAX_BLOCK_ROWS + 1];

    private double queryNorm;
    private double queryError;
    private double squaredQuantizedQuery;
    private double step;
    private double zeroPointCorrection;

    BoundedScorer(VectorGraph graph, QuantizedScorer codes) {
        this.bounds = graph.bounds();
        this.products = new VerifiedProducts(graph, codes);
        this.codes = codes;
        this.metric = graph.rows().metric();
        this.levels = new float[graph.paddedDimension()];
        this.summationError = summationError(levels.length);
    }

    /** Returns the error of a float32 sum of products, relative to the sum of their magnitudes (Higham, 2002, section 3.1). */
    static double summationError(int dimension) {
        // The kernels keep at least four partial sums, so this also covers the terms of higher order.
        return (dimension + 16) * FLOAT_ROUNDING;
    }

    @HotPath
    static double dot(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += (double) a[i] * b[i];
        }
        return sum;
    }

    /**
     * Returns at least the distance between {@code scale * levels} and a vector, if that had been transformed without rounding.
     *
     * @param originalSquaredNorm the squared length of the vector before the transform
     */
    @HotPath
    static double approximationError(float[] transformed, double scale, float[] levels, double originalSquaredNorm) {
        double squaredDistance = 0;
        double squaredNorm = 0;
        for (int i = 0; i < levels.length; i++) {
            double difference = transformed[i] - scale * levels[i];
            squaredDistance += difference * difference;
            squaredNorm += (double) transformed[i] * transformed[i];
        }
        return Math.sqrt(squaredDistance)
                + TRANSFORM_ERROR * (Math.sqrt(originalSquaredNorm) + Math.sqrt(squaredNorm))
                + UNDERFLOW_ERROR;
    }

    /** Takes over the query for which the {@link QuantizedScorer} was last prepared, given before and after its transform. */
    @HotPath
    void prepare(float[] query, float[] transformed) {
        products.reset();
        int[] quantized = codes.quantizedQuery();
        boolean fitsKernel = true;
        double levelSum = 0;
        for (int i = 0; i < levels.length; i++) {
            levels[i] = (float) quantized[i];
            levelSum += quantized[i];
            // The step of a tiny query has no finite reciprocal.
            fitsKernel &= Math.abs(levels[i]) <= QuantizedScorer.QUERY_LEVELS;
        }
        double squaredNorm = dot(query, query);
        step = codes.step();
        queryNorm = Math.sqrt(squaredNorm);
        queryError = fitsKernel ? approximationError(transformed, step, levels, squaredNorm) : Double.NaN;
        squaredQuantizedQuery = step * step * dot(levels, levels);
        zeroPointCorrection = RaBitQEncoder.ZERO_POINT * levelSum;
    }

    /**
     * Filters covered rows of one block in place, retaining all that may be competitive.
     *
     * @param threshold the worst competitive Euclidean distance, or negated dot product or cosine
     * @return the number of rows retained, which is all of them if the block's codes have changed
     */
    @HotPath
    int retainWithin(int[] rows, int count, float threshold) {
        int mask = bounds.blockRows() - 1;
        long block = AddressSpace.bounded(bounds.blockAddress(rows[0]));
        if (!products.multiply(rows, count, sums)) {
            return count;
        }

        double reach = metric == Metric.DOT ? 0 : maxDistance(threshold) + queryError;
        int minSum = minCompetitiveSum(block, reach, threshold);
        int retained = 0;
        for (int i = 0; i < count; i++) {
            if (sums[i] < minSum) {
                continue;
            }
            long row = CodeBounds.rowAddress(block, rows[i] & mask);
            double scale = CodeBounds.scale(row);
            double error = CodeBounds.error(row);
            double squaredCode = scale * scale * CodeBounds.squaredLevels(row);
            double product = scale * step * (sums[i] - zeroPointCorrection);
            // Both comparisons are false for NaN.
            boolean isRuledOut = metric == Metric.DOT
                    ? -(product + queryError * Math.sqrt(squaredCode) + queryNorm * error)
                            > threshold + UNDERFLOW_ERROR * UNDERFLOW_ERROR
                    : squaredQuantizedQuery + squaredCode - 2 * product > (reach + error) * (reach + error);
            if (!isRuledOut) {
                rows[retained++] = rows[i];
            }
        }
        return retained;
    }

    /** Solves the bound for the kernel's sum, with the worst values of a block. One comparison then rules out most rows. */
    @HotPath
    private int minCompetitiveSum(long block, double reach, float threshold) {
        double error = CodeBounds.maxError(block);
        double minProduct = metric == Metric.DOT
                ? -(threshold
                        + UNDERFLOW_ERROR * UNDERFLOW_ERROR
                        + queryError * Math.sqrt(CodeBounds.maxSquaredCode(block))
                        + queryNorm * error)
                : (squaredQuantizedQuery + CodeBounds.minSquaredCode(block) - (reach + error) * (reach + error)) / 2;
        // The largest scale is the worst one only for a positive product. The comparison is false for NaN.
        return minProduct > 0
                ? (int) (zeroPointCorrection + minProduct / (CodeBounds.maxScale(block) * step) - 1)
                : Integer.MIN_VALUE;
    }

    /** Returns the largest true distance at which the computed score of a row can still reach a threshold. */
    @HotPath
    private double maxDistance(float threshold) {
        if (metric == Metric.EUCLIDEAN) {
            return Math.max(0, threshold) * (1 + summationError);
        }
        // |q - x|^2 = |q|^2 + |x|^2 - 2 <q, x>
        double minCosine = -threshold - SUMS_PER_COSINE * summationError;
        return Math.sqrt(Math.max(0, queryNorm * queryNorm + MAX_SQUARED_UNIT - 2 * minCosine));
    }
}
