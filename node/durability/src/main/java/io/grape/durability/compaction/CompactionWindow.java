package io.grape.durability.compaction;

import java.util.concurrent.TimeUnit;

/**
 * Staggers compactions by giving each replica its own start time within a fixed period. Groups and replicas fill at
 * similar rates, so they would otherwise compact simultaneously on shared processors.
 *
 * <p>No coordination is needed. Processes on one machine share the monotonic clock, and multiples of the golden ratio
 * are evenly spread for any count (Knuth, The Art of Computer Programming, volume 3, section 6.4).
 *
 * @param offsetNs start time within each period
 */
public record CompactionWindow(long offsetNs) {
    static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(2);

    private static final double GOLDEN_RATIO_CONJUGATE = (Math.sqrt(5) - 1) / 2;

    /** Gives the replicas of a three-node cluster consecutive numbers. */
    private static final long GROUP_STRIDE = 3;

    /** Returns the window of a group's replica on a node. */
    public static CompactionWindow of(int nodeId, int groupId) {
        double fraction = ((nodeId + GROUP_STRIDE * groupId) * GOLDEN_RATIO_CONJUGATE) % 1;
        return new CompactionWindow((long) (fraction * PERIOD_NS));
    }

    /** Returns the first start time after {@code nowNs}. */
    long nextStartNs(long nowNs) {
        return nowNs + PERIOD_NS - Math.floorMod(nowNs - offsetNs, PERIOD_NS);
    }
}
