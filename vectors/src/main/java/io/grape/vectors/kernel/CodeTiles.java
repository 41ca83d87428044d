package io.grape.vectors.kernel;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Finds the nearest of some 4-bit codes, the targets, for a block of others, the queries. This is a matrix product, so a pair
 * costs a small part of what it does on its own. Not thread-safe.
 *
 * <p>Levels are unpacked to floats from -8 to 7. Each lane holds two queries, as {@code a + 8192 b}, so one multiply-add
 * serves both. The products of identical codes sum to about 2,300. A sum beyond 4,096, which takes extreme levels throughout, gives
 * a wrong estimate, so callers must treat the results as hints.
 */
public final class CodeTiles {
    /** Number of queries in a block. */
    public static final int QUERIES = 4 * SimdSupport.VECTOR_BYTES / Float.BYTES;

    public static final int MAX_DIMENSION = 256;
    public static final int MAX_TARGETS = 1 << 10;

    /** The most results per query. */
    public static final int MAX_RESULTS = 8;

    /** Number of targets in a tile. One dimension of them fills the widest SIMD vector. */
    static final int TILE_TARGETS = 16;

    static final float HIGH_SCALE = 8192;

    /** Adding and subtracting this rounds a float to a multiple of {@link #HIGH_SCALE}. */
    static final float ROUNDER = Kernels.ROUNDER * HIGH_SCALE;

    static final int NIBBLES = 8;
    static final int ZERO_LEVEL = 8;

    /** A factor, a squared norm and a correction describe each code. */
    static final int TERMS = 3;

    /** A result is the bits of a distance, of which the lowest are replaced by the complement of the index of the target. */
    static final int INDEX_MASK = MAX_TARGETS - 1;

    private static final int ZERO_WORD = 0x8888_8888;

    /** For each byte of a code, the sum of its unpacked levels, with the sum of their squares in the upper half. */
    private static final long[] MOMENTS =
            IntStream.range(0, 1 << Byte.SIZE).mapToLong(CodeTiles::moments).toArray();

    private final int dimension;
    private final int[] code;
    private final MemorySegment codeBytes;
    private final int[] packed;
    private final long queries;
    private final long targets;
    private final float[] queryTerms = new float[TERMS * QUERIES];
    private final float[] targetTerms = new float[TERMS * MAX_TARGETS];
    private final int[] limits = new int[QUERIES];
    private final float[] sums = new float[TILE_TARGETS * QUERIES / 2];
    private final int[] results = new int[MAX_RESULTS * QUERIES];
    private int targetCount;

    /** The last code's share of the difference between a product of unpacked levels and the true one. */
    private float correction;

    private float squaredLevels;

    /** Creates buffers for codes of a dimension, which is even. They take {@link #nativeBytes} from the arena. */
    public CodeTiles(int dimension, Arena arena) {
        this.dimension = dimension;
        this.code = new int[words(dimension)];
        this.codeBytes = MemorySegment.ofArray(code);
        this.packed = new int[code.length * QUERIES];
        this.queries = arena.allocate(nativeBytes(dimension), Kernels.ROW_ALIGNMENT_BYTES)
                .address();
        this.targets = queries + 2L * code.length * NIBBLES * SimdSupport.VECTOR_BYTES;
        Arrays.fill(code, ZERO_WORD);
    }

    /** Returns whether the kernels can use SIMD, without which they are slower than comparing pair by pair. */
    public static boolean isFast() {
        return Kernels.isSimdSupported() && SimdSupport.HAS_FMA;
    }

    /** Like {@link Kernels#startProbe}, for the kernels of this class. */
    public static CompletableFuture<Boolean> startProbe() {
        return KernelProbe.Tiles.RESULT;
    }

    public static long nativeBytes(int dimension) {
        return (long) words(dimension) * NIBBLES * Float.BYTES * (QUERIES / 2 + MAX_TARGETS);
    }

    private static int words(int dimension) {
        return Math.ceilDiv(dimension, NIBBLES);
    }

    @HotPath
    public void clearTargets() {
        targetCount = 0;
    }

    /** Adds a target, given the address of its levels. {@link #finishTargets} must follow the last one. */
    @HotPath
    public void addTarget(long levels, float factor) {
        int target = targetCount++;
        transpose(levels, target % TILE_TARGETS, TILE_TARGETS);
        targetTerms[TERMS * target] = factor;
        targetTerms[TERMS * target + 1] = factor * factor * squaredLevels;
        targetTerms[TERMS * target + 2] = correction;
        if (targetCount % TILE_TARGETS == 0) {
            finishTargets();
        }
    }

    @HotPath
    public void finishTargets() {
        if (targetCount > 0) {
            Kernels.unpackLevels(packed, code.length * TILE_TARGETS, 0, 0, tileAddress(targetCount - 1));
        }
    }

    @HotPath
    private long tileAddress(int target) {
        return targets + (long) (target & -TILE_TARGETS) * code.length * NIBBLES * Float.BYTES;
    }

    /** Sets one query of the next block, which is compared with the first {@code limit} targets. */
    @HotPath
    public void setQuery(int query, long levels, float factor, int limit) {
        int lanes = QUERIES / 2;
        transpose(levels, query / lanes * lanes * code.length + query % lanes, lanes);
        queryTerms[query] = -2 * factor;
        queryTerms[QUERIES + query] = factor * factor * squaredLevels;
        queryTerms[2 * QUERIES + query] = correction;
        limits[query] = limit;
    }

    /** Copies a code to a column of {@link #packed}, and sets its {@link #correction} and {@link #squaredLevels}. */
    @HotPath
    private void transpose(long levels, int first, int step) {
        MemorySegment.copy(AddressSpace.ALL, levels, codeBytes, 0, dimension / 2);
        long moments = 0;
        for (int i = 0; i < code.length; i++) {
            int word = code[i];
            packed[first + i * step] = word;
            moments += MOMENTS[word & 0xFF]
                    + MOMENTS[word >>> 8 & 0xFF]
                    + MOMENTS[word >>> 16 & 0xFF]
                    + MOMENTS[word >>> 24];
        }
        int sum = (int) moments;
        // A level stands for half a step more than its unpacked value.
        correction = sum / 2f + dimension / 8f;
        squaredLevels = (int) ((moments - sum) >> Integer.SIZE) + sum + dimension / 4f;
    }

    private static long moments(int twoLevels) {
        long low = (twoLevels & 0xFL) - ZERO_LEVEL;
        long high = ((long) twoLevels >> 4) - ZERO_LEVEL;
        return ((low * low + high * high) << Integer.SIZE) + low + high;
    }

    /** Finds the {@code k} nearest targets of the first {@code count} queries. */
    @HotPath
    public void findNearest(int count, int k) {
        Arrays.fill(limits, count, QUERIES, 0);
        Arrays.fill(results, 0, k * QUERIES, Integer.MAX_VALUE);
        int end = 0;
        for (int limit : limits) {
            end = Math.max(end, limit);
        }
        Kernels.unpackLevels(packed, packed.length / 2, packed.length / 2, HIGH_SCALE, queries);
        for (int first = 0; first < end; first += TILE_TARGETS) {
            Kernels.multiplyTile(queries, tileAddress(first), code.length * NIBBLES, sums);
            Kernels.keepNearest(sums, queryTerms, limits, targetTerms, first, k, results);
        }
    }

    /** Returns the index of a query's target at a rank, or -1 if it has fewer. The nearest comes first, and of equal ones the last. */
    @HotPath
    public int nearest(int query, int rank) {
        int result = results[rank * QUERIES + query];
        return result == Integer.MAX_VALUE ? -1 : ~result & INDEX_MASK;
    }
}
