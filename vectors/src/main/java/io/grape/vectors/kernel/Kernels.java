package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import java.util.concurrent.CompletableFuture;
import org.agrona.BitUtil;

/**
 * Computes distances and dot products with the fastest implementation that is ready. Results do not depend on which one
 * that is. Floating-point sums do depend on the CPU's SIMD width and on whether it has fused multiply-add.
 *
 * <p>Arguments of type {@code long} are unchecked addresses in {@link io.grape.platform.AddressSpace#ALL}. Rows are
 * little-endian float32, zero-padded to {@link #strideBytes}, which avoids a slow masked tail loop. Thread-safe.
 */
public final class Kernels {
    /** Rows are aligned and zero-padded to a multiple of this size. */
    public static final int ROW_ALIGNMENT_BYTES = 64;

    /** The bulk methods take a multiple of this many rows. */
    public static final int ROWS_PER_ITERATION = 4;

    /** Selects the dot product. */
    public static final int DOT = 0;

    /** Selects the squared Euclidean distance. */
    public static final int SQUARED = 1;

    /** Selects the Manhattan distance. */
    public static final int MANHATTAN = 2;

    /** Adding this to a float discards its fraction, and leaves the value in the low bits. */
    static final float ROUNDER = 0x1.8p23f;

    static final int ROUNDER_BITS = Float.floatToRawIntBits(ROUNDER);

    /** Keeps the sum of the products with 65,536 doubled levels within an int. */
    private static final float MAX_FIXED_POINT = 2047;

    private static final int MIN_POINTS_FOR_SIMD = 100;

    /** Two sums of whole 64-bit lanes, and two of their upper halves. Together they determine those of the lower halves. */
    private static final int FLETCHER_SUMS = 4;

    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private Kernels() {}

    /**
     * Gets the SIMD kernels compiled in the background. Only the first call in a process starts any work.
     *
     * @return completes with whether every kernel uses SIMD; only measurements need to wait for it
     */
    public static CompletableFuture<Boolean> startProbe() {
        return KernelProbe.RESULT;
    }

    /** Starts the probe if a store has enough points to repay its two seconds of CPU time. Allocates only the first time. */
    public static void prepareFor(long points) {
        // A node reports a missing Vector API when it starts. Offline commands should not be warned about it.
        if (points >= MIN_POINTS_FOR_SIMD && isSimdSupported()) {
            var _ = startProbe();
        }
    }

    /** Returns whether the JVM has the Vector API and the C2 compiler. The answer never changes. */
    public static boolean isSimdSupported() {
        return SimdSupport.UNSUPPORTED_REASON == null;
    }

    /** Returns the SIMD width in bytes: 16, 32 or 64. */
    public static int vectorBytes() {
        return SimdSupport.VECTOR_BYTES;
    }

    /** Returns the padded size of a row. */
    public static int strideBytes(int dimension) {
        return BitUtil.align(dimension * Float.BYTES, ROW_ALIGNMENT_BYTES);
    }

    /** Returns the dot product of two rows. */
    @HotPath
    public static float dot(long a, long b, int strideBytes) {
        return row(DOT, a, 1, b, 1, strideBytes);
    }

    /** Returns the squared Euclidean distance between two rows. */
    @HotPath
    public static float squaredDistance(long a, long b, int strideBytes) {
        return row(SQUARED, a, 1, b, 1, strideBytes);
    }

    /** Returns {@code |aScale * a - bScale * b|^2}, which is exactly symmetric, and 0 for equal operands. */
    @HotPath
    public static float squaredDistance(long a, float aScale, long b, float bScale, int strideBytes) {
        return row(SQUARED, a, aScale, b, bScale, strideBytes);
    }

    /** Returns the Manhattan distance between two rows. */
    @HotPath
    public static float manhattanDistance(long a, long b, int strideBytes) {
        return row(MANHATTAN, a, 1, b, 1, strideBytes);
    }

    @HotPath
    private static float row(int operation, long a, float aScale, long b, float bScale, int bytes) {
        try {
            return (float) Kernel.ROW.selected().invokeExact(operation, a, aScale, b, bScale, bytes);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Computes {@link #dot} for consecutive rows, a multiple of {@link #ROWS_PER_ITERATION}. */
    @HotPath
    public static void dots(long query, long rows, int strideBytes, int rowCount, float[] out) {
        fourRows(true, query, rows, strideBytes, rowCount, out);
    }

    /** Computes {@link #squaredDistance(long, long, int)} for consecutive rows, a multiple of {@link #ROWS_PER_ITERATION}. */
    @HotPath
    public static void squaredDistances(long query, long rows, int strideBytes, int rowCount, float[] out) {
        fourRows(false, query, rows, strideBytes, rowCount, out);
    }

    @HotPath
    private static void fourRows(boolean isDot, long query, long rows, int bytes, int rowCount, float[] out) {
        try {
            Kernel.FOUR_ROWS.selected().invokeExact(isDot, query, rows, bytes, rowCount / ROWS_PER_ITERATION, out);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Raises each query's best similarity, a dot product or negated distance, to that of the nearest of some vectors.
     *
     * @param operation {@link #DOT}, {@link #SQUARED} or {@link #MANHATTAN}
     * @param queries blocks of {@code dimension} SIMD vectors, in which each lane holds the components of one query
     * @param vectors consecutive vectors without padding
     * @param count number of vectors, from 1 to {@link #ROWS_PER_ITERATION}
     * @param best one element for each lane of each block
     */
    @HotPath
    public static void maxSim(int operation, long queries, long vectors, int dimension, int count, float[] best) {
        try {
            Kernel.MAX_SIM.selected().invokeExact(operation, queries, vectors, dimension, count, best);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Computes the dot products of a quantized query with 4-bit codes.
     *
     * <p>Each SIMD vector of 16-bit code words has four consecutive SIMD vectors of weights, one per nibble. Nibbles are
     * not masked: a shifted word still contains the next nibble multiplied by 16, and the next weight must be reduced to
     * compensate. Intermediate overflows cancel out if any eight true products sum to a 16-bit value.
     *
     * @param bytes size of a code, a multiple of {@link #vectorBytes}
     * @param codes addresses to which {@code offset} is added, with capacity for {@code count + 1}
     * @param sums receives one dot product per code, with capacity for {@code count + 1}
     */
    @HotPath
    public static void int4Query(long weights, int bytes, long[] codes, int offset, int count, int[] sums) {
        // Codes are scored in pairs.
        codes[count] = codes[0];
        try {
            Kernel.INT4_QUERY.selected().invokeExact(weights, bytes, codes, offset, count, sums);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Turns a 4-bit code into the weights of a query for {@link #int4Query}, in which level u stands for {@code 2 u - 15}.
     *
     * @param mask clears the words after the end of a code
     * @param bytes size of the mask, a multiple of {@link #vectorBytes}
     * @return the sum of the query's components
     */
    @HotPath
    public static int int4Weights(long code, long mask, int bytes, long weights) {
        try {
            return (int) Kernel.INT4_WEIGHTS.selected().invokeExact(code, mask, bytes, weights);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Adds to {@code products} the dot product of a 3-bit query with each binary code.
     *
     * @param planes the query's three two's complement bit planes, least significant first
     * @param planeBytes size of a plane, a multiple of {@link #vectorBytes}
     */
    @HotPath
    public static void bitPlanes(long planes, int planeBytes, long[] codes, int count, int[] products) {
        try {
            Kernel.BIT_PLANES.selected().invokeExact(planes, planeBytes, codes, count, products);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Applies the unnormalized Walsh-Hadamard transform in place to a range whose size is a power of two. */
    @HotPath
    public static void hadamard(float[] vector, int start, int size) {
        if (size < SimdSupport.VECTOR_BYTES / Float.BYTES) {
            ArrayKernels.hadamard(vector, start, size);
            return;
        }
        try {
            Kernel.HADAMARD.selected().invokeExact(vector, start, size);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Sums the table entries that each row of a {@link FastScan} block selects.
     *
     * @return a bit for each row, set if its factor is positive and {@code offset - factor * (sum * scale + shift)} exceeds the limit
     */
    @HotPath
    public static int fastScan(long table, long block, int codeBytes, float scale, float shift, float limit) {
        try {
            return (int) Kernel.FAST_SCAN.selected().invokeExact(table, block, codeBytes, scale, shift, limit);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Counts, for each row of a {@link SliceScan} block, the set bits of some slices and the clear bits of others.
     *
     * @param slices the dimension of a slice of each kind in turn
     * @param weightEnds for each part, the ends of three runs of {@code slices}. The count is halved between them.
     * @param counts receives eight slices for each part, the lowest bit first
     */
    @HotPath
    public static void countSlices(long block, char[] slices, int[] weightEnds, long[] counts) {
        try {
            Kernel.COUNT_SLICES.selected().invokeExact(block, slices, weightEnds, counts);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Sums the parts of each row's count, and tests that as {@link #fastScan} does. The terms are the offsets, then the factors. */
    @HotPath
    public static void compareCounts(
            long[] counts, long terms, float scale, float shift, float limit, long[] ruledOut) {
        try {
            Kernel.COMPARE_COUNTS.selected().invokeExact(counts, terms, scale, shift, limit, ruledOut);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Finds each query token's best {@code offset + factor * step * sum} among consecutive {@link TokenScan} tokens.
     *
     * @param best has {@link TokenScan#LANES} elements
     */
    @HotPath
    public static void maxSigns(long table, long tokens, int codeBytes, int count, float step, float[] best) {
        try {
            Kernel.MAX_SIGNS.selected().invokeExact(table, tokens, codeBytes, count, step, best);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Returns the sum of each lane's largest signed byte among some entries of a table, which have {@link TokenScan#LANES} each.
     *
     * @param numbers the entries, as 16-bit numbers in native order
     */
    @HotPath
    public static int maxCentroids(long table, long numbers, int count) {
        try {
            return (int) Kernel.MAX_CENTROIDS.selected().invokeExact(table, numbers, count);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Rounds a value of at most 2^21, half to even. Unlike {@link Math#round}, this is cheap to vectorize. */
    @HotPath
    public static int round(float value) {
        return Float.floatToRawIntBits(value + ROUNDER) - ROUNDER_BITS;
    }

    /**
     * Returns the length of a vector in the direction of its 4-bit code, whose levels are a step apart and centered on zero.
     *
     * @param maxAbs the largest magnitude of the up to 65,536 components
     */
    @HotPath
    public static float gridProjection(float[] vector, float maxAbs, float inverseStep) {
        // Sums in fixed point do not depend on the SIMD width.
        float scale = MAX_FIXED_POINT / maxAbs;
        int whole = vector.length & -(vectorBytes() / Float.BYTES);
        long sums = ArrayKernels.gridSums(vector, whole, vector.length, inverseStep, scale);
        try {
            sums += (long) Kernel.GRID_SUMS.selected().invokeExact(vector, 0, whole, inverseStep, scale);
        } catch (Throwable e) {
            throw unchecked(e);
        }
        return (int) (sums >> Integer.SIZE) / (scale * (float) Math.sqrt((int) sums));
    }

    /** Writes {@code low + highScale * high} for the first nibble of each of {@code count} words, then for the second, and so on; see {@link CodeTiles}. */
    @HotPath
    static void unpackLevels(int[] words, int count, int highOffset, float highScale, long levels) {
        try {
            Kernel.UNPACK_LEVELS.selected().invokeExact(words, count, highOffset, highScale, levels);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Multiplies a block of {@link CodeTiles} queries with a tile of targets, and writes the sum of each target and lane. */
    @HotPath
    static void multiplyTile(long queries, long targets, int dimension, float[] sums) {
        try {
            Kernel.MULTIPLY_TILE.selected().invokeExact(queries, targets, dimension, sums);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Turns the sums of a tile into distances, and merges them into the {@code k} sorted results of each query. */
    @HotPath
    static void keepNearest(
            float[] sums, float[] queries, int[] limits, float[] targets, int first, int k, int[] results) {
        try {
            Kernel.KEEP_NEAREST.selected().invokeExact(sums, queries, limits, targets, first, k, results);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Returns scratch space for {@link #checksum}. */
    public static long[] newChecksumLanes() {
        return new long[FLETCHER_SUMS * vectorBytes() / Long.BYTES];
    }

    /**
     * Returns a checksum of up to 2 MiB that is valid within this process. It is several times as fast as CRC32C, and an unreadable
     * page does not crash the JVM.
     *
     * <p>Each 32-bit column of the SIMD vectors gets Fletcher's two sums, which have 64 bits and so do not overflow. A change of one
     * or two words in a column therefore always changes them. The result is a hash of all sums.
     *
     * @param bytes a multiple of {@link #vectorBytes}
     */
    @HotPath
    public static long checksum(long address, int bytes, long[] lanes) {
        try {
            Kernel.FLETCHER.selected().invokeExact(address, bytes, lanes);
        } catch (Throwable e) {
            throw unchecked(e);
        }
        long hash = 0;
        for (int i = 0; i < lanes.length; i++) {
            // The offset makes each sum's term depend on its position.
            long term = (lanes[i] + i * GOLDEN_RATIO) * GOLDEN_RATIO;
            hash += (term ^ (term >>> Integer.SIZE)) * GOLDEN_RATIO;
        }
        return hash;
    }

    /** Method handles declare {@code Throwable}, but no kernel throws a checked exception. */
    static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return (RuntimeException) failure;
    }
}
