package io.grape.cluster.migration;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Slows the writers of an outgoing shard, so that its copy converges. While the uncopied changes are too many for the
 * final round, writers may add half as much as the destination receives. Amounts are {@linkplain MigrationLimits#cost costs}.
 *
 * <p>Writers never wait for a copy that has stalled. Not thread-safe.
 */
final class WritePacer {
    static final long STALL_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int COPIED_PER_WRITTEN = 2;
    /** The backlog is overestimated by at most its limit divided by this. */
    private static final int SAMPLES_PER_LIMIT = 16;

    private final long maxBacklog;
    /** The total of the changes by source log index, from the destination's index on. */
    private final TreeMap<Long, Long> changedAt = new TreeMap<>(Map.of(0L, 0L));

    private long changed;
    private long received = -1;
    private long credit;
    /** Limits the wait after one large write. It doubles each time, so that repeated ones cannot outrun the copy. */
    private long maxDebt;

    private boolean isDebtCapped;
    private long lastProgressNs;

    WritePacer(long maxBacklog) {
        this.maxBacklog = maxBacklog;
        this.maxDebt = maxBacklog;
    }

    /** Records the total of the shard's changes, none of which is later than {@code appliedIndex}. */
    void onChanged(long appliedIndex, long total) {
        credit -= total - changed;
        changed = total;
        if (total - changedAt.lastEntry().getValue() > maxBacklog / SAMPLES_PER_LIMIT) {
            changedAt.put(appliedIndex, total);
        }
    }

    /** Records the total that the destination has received, and the source index up to which it is complete. */
    void onCopied(long copiedIndex, long total, long nowNs) {
        Long lastCopied = changedAt.floorKey(copiedIndex);
        if (lastCopied != null) {
            changedAt.headMap(lastCopied).clear();
        }
        if (total > received) {
            credit += received < 0 ? 0 : (total - received) / COPIED_PER_WRITTEN;
            received = total;
            lastProgressNs = nowNs;
        }
        if (isBacklogSmall()) {
            lastProgressNs = nowNs;
        }
        if (isBacklogSmall() || nowNs - lastProgressNs >= STALL_NS) {
            credit = Math.max(0, credit);
        }
        if (credit < -maxDebt) {
            credit = -maxDebt;
            isDebtCapped = true;
        } else if (credit >= 0 && isDebtCapped) {
            maxDebt *= 2;
            isDebtCapped = false;
        }
    }

    /** Returns whether the uncopied changes fit the final round. */
    boolean isBacklogSmall() {
        return changed - changedAt.firstEntry().getValue() <= maxBacklog;
    }

    /** Returns whether writers must wait. */
    boolean isThrottled() {
        return credit < 0;
    }
}
