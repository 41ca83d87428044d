package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.CodeSums;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Estimates squared distances between a query and nodes from their 4-bit codes. For
 * {@linkplain RowVectors#areInverted inverted} rows, estimates the negated inner product with the original vector
 * instead.
 *
 * <p>The query is quantized to {@value #QUERY_LEVELS} levels on each side of zero, which adds about a tenth of the
 * code's error. Each product of levels is below 2^11, so a 16-bit lane can accumulate eight. Bytes read past the end
 * of the 4-bit code have zero weight.
 *
 * <p>Not thread-safe. The caller must hold a reader pin and call {@link #prepare} before scoring.
 */
final class CodeScan {
    private static final int STEP = Kernels.vectorBytes();
    private static final int LANES = STEP / Short.BYTES;
    private static final int NIBBLES = 4;
    private static final int NIBBLE_MASK = 15;
    private static final int QUERY_LEVELS = 127;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT.withOrder(ORDER);
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ORDER);

    private final NodeFiles nodes;
    private final int factorOffset;
    private final int normOffset;
    private final int levelOffset;
    /** Number of leading code bytes prefetched for every candidate. */
    private final int headBytes;

    private final int vectors;
    private final int words;
    private final MemorySegment weights;
    private final int[] rounded;
    /** Weights for a code word shifted to each nibble, in the form that {@link CodeSums} requires. */
    private final short[] shiftedWeights;

    private final short[] codeWords;
    private final long[] addresses = new long[NodeLayout.DEGREE + 1];
    private final int[] sums = new int[NodeLayout.DEGREE + 1];
    private final float errorOfUnit;
    private final boolean hasSigns;
    private final boolean byProducts;
    private final SignScan signs;
    private float squaredLength;
    private float step;
    private float middle;
    private long touched;

    CodeScan(NodeFiles nodes, Arena arena, boolean byProducts) {
        NodeLayout layout = nodes.layout();
        this.nodes = nodes;
        this.factorOffset = layout.factorOffset();
        this.normOffset = layout.normOffset();
        this.levelOffset = layout.levelOffset();
        this.byProducts = byProducts;
        // Binary codes bound distances only, not inner products.
        this.hasSigns = layout.hasSigns() && !byProducts;
        this.headBytes = hasSigns ? layout.levelOffset() : layout.codeStride();
        this.words = layout.words();
        this.vectors = (words + LANES - 1) / LANES;
        // The weights for the four nibbles of a word are stored in four consecutive SIMD vectors.
        this.weights = arena.allocate((long) NIBBLES * vectors * STEP, 64);
        this.rounded = new int[layout.paddedDimension()];
        this.shiftedWeights = new short[layout.paddedDimension()];
        this.codeWords = new short[words];
        this.errorOfUnit = 4 * NodeCode.ERROR / (float) Math.sqrt(layout.paddedDimension());
        this.signs = new SignScan(layout, arena);
    }

    /** Uses four independent accumulators. The padded dimension is a multiple of four. */
    @HotPath
    private static float squared(float[] query) {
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
        float largest = 0;
        for (float component : query) {
            largest = Math.max(largest, Math.abs(component));
        }
        float squared = squared(query);
        squaredLength = squared;
        step = largest / QUERY_LEVELS;
        float perStep = largest > 0 ? QUERY_LEVELS / largest : 0;
        middle = NodeCode.MIDDLE * QueryLevels.round(query, perStep, rounded);
        for (int i = 0; i < words; i++) {
            shiftedWeights[i] = (short) rounded[i];
        }
        for (int i = words; i < rounded.length; i++) {
            shiftedWeights[i] = (short) (rounded[i] - NodeCode.LEVELS * rounded[i - words]);
        }
        for (int nibble = 0; nibble < NIBBLES; nibble++) {
            for (int first = 0; first < words; first += LANES) {
                long at = (long) (first / LANES * NIBBLES + nibble) * STEP;
                MemorySegment.copy(
                        shiftedWeights, nibble * words + first, weights, SHORT, at, Math.min(LANES, words - first));
            }
        }
        if (hasSigns) {
            signs.prepare(rounded, step, squared);
        }
    }

    /**
     * Estimates the distances of a batch of nodes. Estimates can be slightly negative near the query.
     *
     * <p>All codes are prefetched before scoring so that their cache misses overlap. If binary codes are present,
     * candidates whose lower bound reaches the threshold are pruned first.
     *
     * @param candidates at most {@link NodeLayout#DEGREE} nodes; the scored ones are moved to the front
     * @param threshold pruning distance, or infinity to score every candidate
     * @param estimates receives one estimate per scored candidate
     * @return the number of scored candidates
     */
    @HotPath
    int scan(int[] candidates, int count, float threshold, float[] estimates) {
        long[] bases = nodes.basesAcquire();
        for (int i = 0; i < count; i++) {
            addresses[i] = nodes.codeAddress(bases, candidates[i]);
        }
        touched = AddressSpace.touch(addresses, count, 0, headBytes);
        int left = hasSigns && threshold < Float.POSITIVE_INFINITY
                ? signs.keepNearer(candidates, addresses, count, threshold)
                : count;
        if (!Kernels.usesVectors()) {
            sumWords(left);
        } else if (vectors == 1) {
            CodeSums.ofShort(weights.address(), addresses, levelOffset, left, sums);
        } else {
            CodeSums.ofLong(weights.address(), vectors, addresses, levelOffset, left, sums);
        }
        for (int i = 0; i < left; i++) {
            estimates[i] = byProducts ? negatedProduct(addresses[i], sums[i]) : distance(addresses[i], sums[i]);
        }
        return left;
    }

    /** Scalar fallback, used while SIMD is not enabled. */
    @HotPath
    private void sumWords(int count) {
        short[] read = codeWords;
        int[] by = rounded;
        for (int i = 0; i < count; i++) {
            MemorySegment.copy(AddressSpace.ALL, SHORT, addresses[i] + levelOffset, read, 0, words);
            int sum = 0;
            for (int word = 0; word < words; word++) {
                int four = read[word];
                sum += (four & NIBBLE_MASK) * by[word]
                        + ((four >> 4) & NIBBLE_MASK) * by[words + word]
                        + ((four >> 8) & NIBBLE_MASK) * by[2 * words + word]
                        + ((four >> 12) & NIBBLE_MASK) * by[3 * words + word];
            }
            sums[i] = sum;
        }
    }

    @HotPath
    private float distance(long code, int sum) {
        float product = step * (sum - middle);
        return squaredLength
                + AddressSpace.ALL.get(FLOAT, code + normOffset)
                - 2 * AddressSpace.ALL.get(FLOAT, code + factorOffset) * product;
    }

    /** Undoes the inversion: the original vector is the inverted vector divided by its squared norm. */
    @HotPath
    private float negatedProduct(long code, int sum) {
        float ofImage = AddressSpace.ALL.get(FLOAT, code + factorOffset) * (step * (sum - middle));
        return -ofImage / Math.max(Float.MIN_NORMAL, AddressSpace.ALL.get(FLOAT, code + normOffset));
    }

    /** Returns twice the standard error of an estimate near the query. */
    @HotPath
    float error() {
        return errorOfUnit * squaredLength;
    }

    /** Returns the standard error of estimate {@code i} from the last call to {@link #scan}. */
    @HotPath
    float error(int i) {
        return errorOfUnit
                / 2
                * (float) Math.sqrt((double) squaredLength * AddressSpace.ALL.get(FLOAT, addresses[i] + normOffset));
    }

    /** Exposes the prefetched data so that the JIT cannot eliminate the loads. */
    long touched() {
        return touched + signs.touched();
    }
}
