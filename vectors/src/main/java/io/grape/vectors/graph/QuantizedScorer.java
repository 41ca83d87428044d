package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Estimates squared distances between a query and nodes from their 4-bit codes. For
 * {@linkplain RowSpace inverted} rows, estimates the negated inner product with the original vector
 * instead.
 *
 * <p>The query is quantized to {@value #QUERY_LEVELS} levels on each side of zero, which adds about a tenth of the
 * code's error. Each product of levels is below 2^11, so a 16-bit lane can accumulate eight. Bytes read past the end
 * of the 4-bit code have zero weight.
 *
 * <p>Not thread-safe. The caller must hold a reader pin and call {@link #prepare} before scoring.
 */
final class QuantizedScorer {
    /** Number of standard errors by which an estimate must exceed a distance to rule it out. */
    static final float SAFE_STANDARD_ERRORS = 3;

    static final int QUERY_LEVELS = 127;

    /** Variance of the error from rounding to an integer. */
    private static final double ROUNDING_VARIANCE = 1.0 / 12;

    private static final int SIMD_BYTES = Kernels.vectorBytes();
    private static final int LANES = SIMD_BYTES / Short.BYTES;
    private static final int NIBBLES = 4;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT.withOrder(ORDER);
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ORDER);

    private final NodeFiles nodes;
    private final int factorOffset;
    private final int normOffset;
    private final int quantizedOffset;
    private final int codeStride;
    private final int simdBlocks;
    private final int words;
    private final MemorySegment weights;
    private final int[] quantizedQuery;
    /** Weights for a code word shifted to each nibble, in the form that {@link Kernels#int4Query} requires. */
    private final short[] shiftedWeights;

    private final long[] addresses = new long[NodeLayout.MAX_DEGREE + 1];
    private final int[] sums = new int[NodeLayout.MAX_DEGREE + 1];
    private final float unitVariance;
    private final boolean hasBinaryCode;
    private final boolean innerProduct;
    private final BinaryScorer binaryScorer;
    private boolean hasBitPlanes;
    private float querySquaredNorm;
    private float step;
    private float zeroPointCorrection;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    QuantizedScorer(NodeFiles nodes, Arena arena, boolean innerProduct) {
        NodeLayout layout = nodes.layout();
        this.nodes = nodes;
        this.factorOffset = layout.factorOffset();
        this.normOffset = layout.normOffset();
        this.quantizedOffset = layout.quantizedOffset();
        this.innerProduct = innerProduct;
        // Binary codes bound distances only, not inner products.
        this.hasBinaryCode = layout.hasBinaryCode() && !innerProduct;
        this.codeStride = layout.codeStride();
        this.words = layout.words();
        this.simdBlocks = (words + LANES - 1) / LANES;
        // The weights for the four nibbles of a word are stored in four consecutive SIMD vectors.
        this.weights = arena.allocate((long) NIBBLES * simdBlocks * SIMD_BYTES, 64);
        this.quantizedQuery = new int[layout.paddedDimension()];
        this.shiftedWeights = new short[layout.paddedDimension()];
        this.unitVariance = RaBitQEncoder.STANDARD_ERROR * RaBitQEncoder.STANDARD_ERROR / layout.paddedDimension();
        this.binaryScorer = new BinaryScorer(layout, arena);
    }

    /** Uses four independent accumulators. The padded dimension is a multiple of four. */
    @HotPath
    private static float squaredNorm(float[] query) {
        float sum0 = 0;
        float sum1 = 0;
        float sum2 = 0;
        float sum3 = 0;
        for (int i = 0; i + 3 < query.length; i += 4) {
            sum0 += query[i] * query[i];
            sum1 += query[i + 1] * query[i + 1];
            sum2 += query[i + 2] * query[i + 2];
            sum3 += query[i + 3] * query[i + 3];
        }
        return (sum0 + sum1) + (sum2 + sum3);
    }

    /** Sets the query, which must already be rotated and centered. */
    @HotPath
    void prepare(float[] query) {
        float maxAbs = QueryQuantizer.maxAbs(query);
        float squared = squaredNorm(query);
        querySquaredNorm = squared;
        step = maxAbs / QUERY_LEVELS;
        float inverseStep = maxAbs > 0 ? QUERY_LEVELS / maxAbs : 0;
        zeroPointCorrection = RaBitQEncoder.ZERO_POINT * QueryQuantizer.quantize(query, inverseStep, quantizedQuery);
        for (int i = 0; i < words; i++) {
            shiftedWeights[i] = (short) quantizedQuery[i];
        }
        for (int i = words; i < quantizedQuery.length; i++) {
            shiftedWeights[i] = (short) (quantizedQuery[i] - RaBitQEncoder.LEVELS * quantizedQuery[i - words]);
        }
        for (int nibble = 0; nibble < NIBBLES; nibble++) {
            for (int first = 0; first < words; first += LANES) {
                long offset = (long) (first / LANES * NIBBLES + nibble) * SIMD_BYTES;
                MemorySegment.copy(
                        shiftedWeights, nibble * words + first, weights, SHORT, offset, Math.min(LANES, words - first));
            }
        }
        hasBitPlanes = false;
    }

    /**
     * Estimates the distances of a batch of nodes. Estimates can be slightly negative near the query.
     *
     * <p>All codes are prefetched before scoring so that their cache misses overlap. If binary codes are present,
     * candidates whose lower bound reaches the threshold are pruned first.
     *
     * @param candidates at most {@link NodeLayout#MAX_DEGREE} nodes; the scored ones are moved to the front
     * @param threshold pruning distance, or infinity to score every candidate
     * @param estimates receives one estimate per scored candidate
     * @return the number of scored candidates
     */
    @HotPath
    int score(int[] candidates, int count, float threshold, float[] estimates) {
        return score(candidates, count, threshold, BinaryScorer.BOUND_STANDARD_ERRORS, estimates);
    }

    @HotPath
    private int score(int[] candidates, int count, float threshold, float standardErrors, float[] estimates) {
        long[] bases = nodes.baseAddressesAcquire();
        for (int i = 0; i < count; i++) {
            addresses[i] = nodes.codeAddress(bases, candidates[i]);
        }
        boolean prunes = hasBinaryCode && threshold < Float.POSITIVE_INFINITY;
        prefetchSink = AddressSpace.prefetch(addresses, count, 0, prunes ? quantizedOffset : codeStride);
        int remaining = prunes
                ? binaryScorer().retainCompetitive(candidates, addresses, count, threshold, standardErrors)
                : count;
        multiply(addresses, remaining, sums);
        for (int i = 0; i < remaining; i++) {
            estimates[i] = innerProduct ? negatedProduct(addresses[i], sums[i]) : distance(addresses[i], sums[i]);
        }
        return remaining;
    }

    /** A search through {@link NeighborBlocks} never needs it. */
    @HotPath
    private BinaryScorer binaryScorer() {
        if (!hasBitPlanes) {
            binaryScorer.prepare(quantizedQuery, step, querySquaredNorm);
            hasBitPlanes = true;
        }
        return binaryScorer;
    }

    /** Computes the dot products of the {@link #quantizedQuery} with the levels of codes, as {@link Kernels#int4Query} does. */
    @HotPath
    void multiply(long[] codes, int count, int[] products) {
        Kernels.int4Query(weights.address(), simdBlocks * SIMD_BYTES, codes, quantizedOffset, count, products);
    }

    /** Returns the query in units of {@link #step}. The caller must not modify it. */
    int[] quantizedQuery() {
        return quantizedQuery;
    }

    float querySquaredNorm() {
        return querySquaredNorm;
    }

    float step() {
        return step;
    }

    @HotPath
    private float distance(long code, int sum) {
        float product = step * (sum - zeroPointCorrection);
        return querySquaredNorm
                + AddressSpace.ALL.get(FLOAT, code + normOffset)
                - 2 * AddressSpace.ALL.get(FLOAT, code + factorOffset) * product;
    }

    /** Undoes the inversion: the original vector is the inverted vector divided by its squared norm. */
    @HotPath
    private float negatedProduct(long code, int sum) {
        float invertedProduct = AddressSpace.ALL.get(FLOAT, code + factorOffset) * (step * (sum - zeroPointCorrection));
        return -invertedProduct / Math.max(Float.MIN_NORMAL, AddressSpace.ALL.get(FLOAT, code + normOffset));
    }

    /**
     * Filters a batch of nodes in place, removing those that are almost certainly farther than the threshold.
     *
     * @param standardErrors margin by which an estimate may exceed the threshold
     * @param estimates scratch space
     * @return the number of nodes retained
     */
    @HotPath
    int retainWithin(int[] candidates, int count, float threshold, float standardErrors, float[] estimates) {
        int scored = score(candidates, count, threshold, standardErrors, estimates);
        double margin = (double) standardErrors * standardErrors * varianceFactor(threshold);
        int retained = 0;
        for (int i = 0; i < scored; i++) {
            double gap = estimates[i] - threshold;
            float norm = AddressSpace.ALL.get(FLOAT, addresses[i] + normOffset);
            // NaN estimates and missing codes are retained.
            if (!(gap > 0 && norm > 0 && gap * gap > variance(margin, norm))) {
                candidates[retained++] = candidates[i];
            }
        }
        return retained;
    }

    /** Returns the standard error of a node's estimate, assuming that it is within the given distance. */
    @HotPath
    float error(int node, float distance) {
        float norm = AddressSpace.ALL.get(FLOAT, nodes.codeAddress(nodes.baseAddressesAcquire(), node) + normOffset);
        return (float) Math.sqrt(variance(varianceFactor(distance), norm));
    }

    /**
     * Returns the variance of a dot product with the code of a unit vector. A code's error is orthogonal to its vector,
     * so it affects only the part of the query that is too, and that part is no longer than their distance.
     */
    @HotPath
    private double varianceFactor(float distance) {
        double orthogonal = innerProduct ? querySquaredNorm : Math.min(querySquaredNorm, Math.abs(distance));
        return unitVariance * orthogonal + ROUNDING_VARIANCE * step * step;
    }

    @HotPath
    private double variance(double factor, float squaredNorm) {
        return innerProduct ? factor / squaredNorm : 4 * factor * squaredNorm;
    }
}
