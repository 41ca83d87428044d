package io.grape.store.checkpoint;

import io.grape.vectors.StoreRenewal;
import java.util.concurrent.TimeUnit;

/**
 * Limits a {@link StoreRenewal} to 32 rows per millisecond, plus two for each row written so that it catches up.
 * Unthrottled, compaction would occupy a core on all replicas at about the same time.
 *
 * <p>Confined to the apply thread.
 */
final class CopyPace {
    private static final int LEAST_LOOKS = 32 * StoreRenewal.COPY_COST;
    private static final int MOST_LOOKS = 512 * StoreRenewal.COPY_COST;
    private static final long MILLISECOND_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_WAIT_NS = 4 * MILLISECOND_NS;

    private long turnNs;
    private long turnRows;

    /** @param rows row count of the source store, including deleted rows */
    CopyPace(long nowNs, long rows) {
        this.turnNs = nowNs;
        this.turnRows = rows;
    }

    /** Returns the work budget available now, in row visits, or 0. Budget above the maximum is not carried over. */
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
