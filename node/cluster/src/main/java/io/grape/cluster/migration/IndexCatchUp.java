package io.grape.cluster.migration;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a cutover should wait for the destination's indexes, because searches would have to scan the imported
 * rows. The backlog may also be due to the group's own writers or to a full disk, so the wait ends when it stops shrinking.
 * Not thread-safe.
 */
final class IndexCatchUp {
    static final long MAX_BACKLOG_ROWS = 1024;
    static final long STALL_NS = TimeUnit.SECONDS.toNanos(5);

    private long minBacklog = Long.MAX_VALUE;
    private long lastBulkWork;
    private long lastProgressNs;

    /**
     * Returns whether to keep waiting.
     *
     * @param backlogRows rows that await indexing in the group
     * @param bulkWork changes while the first round of any shard adds to that backlog, or while it is prepared for indexing in bulk
     */
    boolean shouldWait(long backlogRows, long bulkWork, long nowNs) {
        if (backlogRows < minBacklog || bulkWork != lastBulkWork) {
            minBacklog = backlogRows;
            lastBulkWork = bulkWork;
            lastProgressNs = nowNs;
        }
        return backlogRows > MAX_BACKLOG_ROWS && nowNs - lastProgressNs < STALL_NS;
    }
}
