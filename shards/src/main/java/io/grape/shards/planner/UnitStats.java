package io.grape.shards.planner;

import java.util.Arrays;
import java.util.LongSummaryStatistics;

/** Load and size of each placement unit (shard or group). Immutable. */
public final class UnitStats {
    private static final double MAX_EVEN_SIZE_RATIO = 1.25;

    /** Hashing point ids gives small shards large relative differences, but rarely one of this size. */
    private static final long MIN_UNEVEN_BYTES = 1 << 20;

    private final double[] loads;
    private final long[] bytes;
    private final boolean isKnownEven;

    /**
     * Creates statistics from copies of two arrays indexed by unit.
     *
     * @param loads non-negative load per replica, in any consistent metric
     * @param bytes size in bytes
     */
    public UnitStats(double[] loads, long[] bytes) {
        this(loads, bytes, false);
    }

    private UnitStats(double[] loads, long[] bytes, boolean isKnownEven) {
        if (loads.length != bytes.length) {
            throw new IllegalArgumentException(
                    "array lengths differ: " + loads.length + " loads and " + bytes.length + " sizes");
        }
        for (double load : loads) {
            if (!(load >= 0) || Double.isInfinite(load)) {
                throw new IllegalArgumentException("load must be finite and non-negative, but was " + load);
            }
        }
        this.loads = loads.clone();
        this.bytes = bytes.clone();
        this.isKnownEven = isKnownEven;
    }

    /** Returns statistics with zero load and size for every unit. */
    public static UnitStats unknown(int units) {
        return new UnitStats(new double[units], new long[units]);
    }

    /** Returns the number of units. */
    public int unitCount() {
        return loads.length;
    }

    /** Returns the load on one replica of a unit. */
    public double load(int unit) {
        return loads[unit];
    }

    /** Returns the size of a unit in bytes. */
    public long bytes(int unit) {
        return bytes[unit];
    }

    /** Returns a copy with the same sizes and no load. */
    public UnitStats withoutLoad() {
        return new UnitStats(new double[bytes.length], bytes, isKnownEven);
    }

    /** Returns a copy that never {@linkplain #hasUnevenSizes has uneven sizes}, whatever was measured. */
    public UnitStats assumingEvenSizes() {
        return new UnitStats(loads, bytes, true);
    }

    /** Returns whether the sizes differ so much that equal numbers of units do not mean equal amounts of data. */
    public boolean hasUnevenSizes() {
        LongSummaryStatistics sizes = Arrays.stream(bytes).summaryStatistics();
        double mean = sizes.getAverage();
        return !isKnownEven
                && (double) sizes.getMax() > Math.max(MAX_EVEN_SIZE_RATIO * mean, mean + (double) MIN_UNEVEN_BYTES);
    }

    double[] sizes() {
        return Arrays.stream(bytes).asDoubleStream().toArray();
    }

    double[] loads() {
        return loads.clone();
    }
}
