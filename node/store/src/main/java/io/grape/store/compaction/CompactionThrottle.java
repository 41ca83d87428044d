package io.grape.store.compaction;

import io.grape.store.capacity.WorkloadMonitor;
import io.grape.vectors.StoreCompaction;
import java.util.concurrent.TimeUnit;

/**
 * Limits a {@link StoreCompaction} to 32 rows per millisecond, plus two for each row written so that it catches up.
 * Unthrottled, compaction would occupy a core on all replicas at about the same time. While reads are late, the fixed
 * part of the rate drops to a quarter.
 *
 * <p>Confined to the apply thread.
 */
final class CompactionThrottle {
    private static final int MIN_BUDGET = 32 * StoreCompaction.COPY_COST;
    private static final int MAX_BUDGET = 512 * StoreCompaction.COPY_COST;
    private static final long MILLISECOND_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Long enough to earn the minimum budget at the reduced rate. */
    private static final long MAX_ACCRUAL_NS = WorkloadMonitor.BACKGROUND_SLOWDOWN * MILLISECOND_NS;

    private long lastGrantNs;
    private long rowsAtLastGrant;

    /** @param rows the current {@link StoreCompaction#sourceWrites} */
    CompactionThrottle(long nowNs, long rows) {
        this.lastGrantNs = nowNs;
        this.rowsAtLastGrant = rows;
    }

    /** Returns the work budget available now, in row visits, or 0. Budget above the maximum is not carried over. */
    int acquire(long nowNs, long rows, boolean hasLateReads) {
        long elapsedNs = Math.min(nowNs - lastGrantNs, MAX_ACCRUAL_NS);
        if (hasLateReads) {
            elapsedNs /= WorkloadMonitor.BACKGROUND_SLOWDOWN;
        }
        long budget =
                elapsedNs * MIN_BUDGET / MILLISECOND_NS + 2 * (rows - rowsAtLastGrant) * StoreCompaction.COPY_COST;
        if (budget < MIN_BUDGET) {
            return 0;
        }
        lastGrantNs = nowNs;
        rowsAtLastGrant = rows;
        return (int) Math.min(budget, MAX_BUDGET);
    }
}
