package io.grape.store.checkpoint;

import java.util.concurrent.TimeUnit;

/**
 * The moments at which a replica may begin the copy of a store: one in each period, and not that of its neighbours. The groups of a node fill
 * alike, and so do the replicas of a group, so all would copy at once on the processors that they share (docs/adr/0105).
 *
 * <p>Nothing is agreed on. Whoever shares processors also shares the monotonic clock, and multiples of the golden ratio lie far apart however
 * many there are (Knuth, The Art of Computer Programming, volume 3, section 6.4).
 *
 * @param offsetNs within a period
 */
record CopyTurn(long offsetNs) {
    static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(2);

    private static final double GOLDEN = (Math.sqrt(5) - 1) / 2;

    /** Numbers the replicas of three nodes in a row. */
    private static final long STEP_OF_A_GROUP = 3;

    /** Returns the turn of a group's replica on a node. */
    static CopyTurn of(int nodeId, int groupId) {
        double share = ((nodeId + STEP_OF_A_GROUP * groupId) * GOLDEN) % 1;
        return new CopyTurn((long) (share * PERIOD_NS));
    }

    /** Returns the first of its moments after this one. */
    long after(long nowNs) {
        return nowNs + PERIOD_NS - Math.floorMod(nowNs - offsetNs, PERIOD_NS);
    }
}
