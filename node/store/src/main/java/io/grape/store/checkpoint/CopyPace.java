package io.grape.store.checkpoint;

import io.grape.vectors.StoreRenewal;
import java.util.concurrent.TimeUnit;

/**
 * How much of a {@link StoreRenewal} is done at a time: 32 rows a millisecond, and two for each that is written, so that the copy catches up. As fast as
 * it could, it would take a core from those that clients wait for, on all replicas at about the same time.
 *
 * <p>Thread: the apply agent's.
 */
final class CopyPace {
    private static final int LEAST_LOOKS = 32 * StoreRenewal.COPY_COST;
    private static final int MOST_LOOKS = 512 * StoreRenewal.COPY_COST;
    private static final long MILLISECOND_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_WAIT_NS = 4 * MILLISECOND_NS;

    private long turnNs;
    private long turnRows;

    /** @param rows of the store that is copied, dead ones too */
    CopyPace(long nowNs, long rows) {
        this.turnNs = nowNs;
        this.turnRows = rows;
    }

    /** Returns the looks that the copy may take now, or 0. What is earned beyond a long turn is not saved up. */
    int take(long nowNs, long rows) {
        long waitedNs = Math.min(nowNs - turnNs, LONGEST_WAIT_NS);
        long earned = waitedNs * LEAST_LOOKS / MILLISECOND_NS + 2 * (rows - turnRows) * StoreRenewal.COPY_COST;
        if (earned < LEAST_LOOKS) {
            return 0;
        }
        turnNs = nowNs;
        turnRows = rows;
        return (int) Math.min(earned, MOST_LOOKS);
    }
}
