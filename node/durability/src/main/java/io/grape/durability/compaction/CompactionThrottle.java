package io.grape.durability.compaction;

import io.grape.platform.RateLimiter;
import io.grape.store.capacity.ClientPressure;
import io.grape.vectors.StoreCompaction;
import java.util.concurrent.TimeUnit;

/**
 * Limits a {@link StoreCompaction} to 32 rows per millisecond, plus two for each row written so that it catches up.
 * Unthrottled, compaction would occupy a core on all replicas at about the same time. {@link ClientPressure} slows the fixed
 * part of the rate.
 *
 * <p>Confined to the apply thread.
 */
final class CompactionThrottle {
    private static final int ROWS_PER_SECOND = 32_000;
    private static final int MIN_ROWS = 32;
    private static final int MAX_ROWS = 512;

    private final RateLimiter rate = new RateLimiter(ROWS_PER_SECOND, TimeUnit.MILLISECONDS.toNanos(4));
    private final ClientPressure pressure;
    private long writesAtLastGrant;

    /** @param writes the current {@link StoreCompaction#sourceWrites} */
    CompactionThrottle(ClientPressure pressure, long writes) {
        this.pressure = pressure;
        this.writesAtLastGrant = writes;
    }

    /** Returns the work budget available now, in row visits, or 0. Budget above the maximum is not carried over. */
    int acquire(long nowNs, long writes) {
        long rows = 2 * (writes - writesAtLastGrant);
        while (rate.tryAcquire((long) (MIN_ROWS * pressure.maintenanceSlowdown()), nowNs)) {
            rows += MIN_ROWS;
        }
        if (rows < MIN_ROWS) {
            return 0;
        }
        writesAtLastGrant = writes;
        return (int) Math.min(rows, MAX_ROWS) * StoreCompaction.COPY_COST;
    }
}
