package io.grape.vectors.kernel;

import static io.grape.platform.AddressSpace.ALL;

import io.grape.platform.HotPath;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Scores the signs of many rows against one query. A <i>slice</i> holds one bit of every row of a block, so logical operations on
 * slices add for all rows at once, as the gates of an adder do (Muła, Kurz and Lemire, 2018). Unlike {@link FastScan}, that needs no
 * byte shuffle, which the Vector API makes slow on AVX2.
 *
 * <pre>
 * Block of R = 512 rows with D dimensions
 * offset       size  field    meaning
 * 64 d         64    slice d  the signs of dimension d, in the order of {@link #bitOf}
 * 64 D         4 R   offsets  one float per row, see {@link Kernels#compareCounts}
 * 64 D + 4 R   4 R   factors  likewise
 * </pre>
 *
 * <p>The query is rounded by rank to 0, 1, 2 or 4 steps on either side of zero. A row's <i>count</i> is a quarter of the steps of the
 * dimensions in which it has the rounded query's sign. Not thread-safe.
 */
public final class SliceScan {
    public static final int BLOCK_ROWS = 512;

    /** Number of words in a bit set of a block's rows. */
    public static final int WORDS = BLOCK_ROWS / Long.SIZE;

    static final int SLICE_BYTES = BLOCK_ROWS / Byte.SIZE;

    /** The weights are 1, 2 and 4. */
    static final int WEIGHTS = 3;

    /** The kernel adds two positive and two negative dimensions per iteration. */
    static final int GROUP_DIMENSIONS = 4;

    /** A count has eight bits, so more dimensions are counted in several parts. */
    private static final int MAX_PART_DIMENSIONS = 480;

    /** For each weight, one in this many dimensions has it. A rotated query is Gaussian, and then loses a twentieth of its energy. */
    private static final float[] RARITY = {3, 3, 12};

    /** Mean of the bits that a count drops, in steps. */
    private static final float DROPPED_MEAN = 1.5f;

    private static final float DROPPED_VARIANCE = 1.25f;

    private static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final int parts;
    private final int[] weightEnds;
    private final char[] slices;
    private final int[] byRank;
    private final int[] rankOfLevel = new int[1 << Byte.SIZE];
    private final long[] counts;
    private float scale;
    private float shift;
    private float variance;

    /** Creates a scan for a dimension that is a multiple of four. */
    public SliceScan(int dimension) {
        parts = Math.ceilDiv(dimension, MAX_PART_DIMENSIONS);
        weightEnds = new int[WEIGHTS * parts];
        int end = 0;
        for (int i = 0; i < weightEnds.length; i++) {
            end += GROUP_DIMENSIONS * Math.round(dimension / RARITY[i % WEIGHTS] / parts / GROUP_DIMENSIONS);
            weightEnds[i] = end;
        }
        slices = new char[end];
        byRank = new int[dimension];
        counts = new long[parts * Byte.SIZE * WORDS];
    }

    /** Returns the size of a block. */
    public static int blockBytes(int dimension) {
        return dimension * SLICE_BYTES + 2 * BLOCK_ROWS * Float.BYTES;
    }

    /** Returns the position of a row in a slice. Each bit of a byte and each byte of an int then select a run of 16 rows. */
    @HotPath
    static int bitOf(int row) {
        return (row & 15) * Integer.SIZE + (row >> 4 & 3) * Byte.SIZE + (row >> 6);
    }

    /** Writes one row of a block, given a sign of 0 or 1 for each dimension. */
    @HotPath
    public static void writeRow(long block, int row, byte[] signs, float offset, float factor) {
        int bit = bitOf(row) % Byte.SIZE;
        long address = block + bitOf(row) / Byte.SIZE;
        for (byte sign : signs) {
            int others = ALL.get(ValueLayout.JAVA_BYTE, address) & ~(1 << bit);
            ALL.set(ValueLayout.JAVA_BYTE, address, (byte) (others | sign << bit));
            address += SLICE_BYTES;
        }
        long terms = block + (long) signs.length * SLICE_BYTES + (long) row * Float.BYTES;
        ALL.set(FLOAT, terms, offset);
        ALL.set(FLOAT, terms + (long) BLOCK_ROWS * Float.BYTES, factor);
    }

    /**
     * Sets the query.
     *
     * @param levels the query rounded to the range -127 to 127, which orders its dimensions
     */
    @HotPath
    public void prepare(float[] query, int[] levels) {
        sortByLevel(levels);
        double squaredNorm = 0;
        double magnitudes = 0;
        for (float component : query) {
            squaredNorm += (double) component * component;
            magnitudes += Math.abs(component);
        }
        double product = 0;
        float ownProduct = 0;
        int weights = 0;
        int squaredWeights = 0;
        int rank = 0;
        for (int power = WEIGHTS - 1; power >= 0; power--) {
            for (int run = power; run < weightEnds.length; run += WEIGHTS) {
                for (int i = run == 0 ? 0 : weightEnds[run - 1]; i < weightEnds[run]; i += 2, rank++) {
                    int positive = byRank[byRank.length - 1 - rank];
                    int negative = byRank[rank];
                    slices[i] = (char) positive;
                    slices[i + 1] = (char) negative;
                    product += (1 << power) * ((double) query[positive] - query[negative]);
                    ownProduct += (1 << power) * (Math.signum(query[positive]) - Math.signum(query[negative]));
                    weights += 2 << power;
                    squaredWeights += 2 << (2 * power);
                }
            }
        }
        // With this step, the error of the rounding is orthogonal to the query.
        double step = product > 0 ? squaredNorm / product : 0;
        scale = (float) (8 * step);
        // The error is not random for a row with the query's own signs, which must not be underestimated.
        shift = (float) (step * (2 * DROPPED_MEAN * parts - weights) + Math.max(0, magnitudes - step * ownProduct));
        variance = (float) Math.abs(step * step * (squaredWeights + 4 * DROPPED_VARIANCE * parts) - squaredNorm);
    }

    /** A counting sort, because comparisons would take as long as scanning thousands of rows. */
    @HotPath
    private void sortByLevel(int[] levels) {
        Arrays.fill(rankOfLevel, 0);
        for (int level : levels) {
            rankOfLevel[(byte) level - Byte.MIN_VALUE]++;
        }
        for (int i = 1; i < rankOfLevel.length; i++) {
            rankOfLevel[i] += rankOfLevel[i - 1];
        }
        for (int i = 0; i < levels.length; i++) {
            byRank[--rankOfLevel[(byte) levels[i] - Byte.MIN_VALUE]] = i;
        }
    }

    /** Returns the variance that the rounding adds to the product of the query with a row's signs. */
    @HotPath
    public float variance() {
        return variance;
    }

    /**
     * Sets a bit for each row of a block whose factor is positive, and whose {@code offset - factor * (product + margin)} exceeds the
     * limit.
     */
    @HotPath
    public void ruleOut(long block, float margin, float limit, long[] ruledOut) {
        Kernels.countSlices(block, slices, weightEnds, counts);
        Kernels.compareCounts(
                counts, block + (long) byRank.length * SLICE_BYTES, scale, shift + margin, limit, ruledOut);
    }
}
