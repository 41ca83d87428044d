package io.grape.raft.core;

import io.grape.platform.HotPath;

/**
 * Detects a state machine that lags behind the log. A lagging replica can be leader, but clients would stall until it
 * catches up. After a restart, replaying the log and opening files can take seconds.
 *
 * <p>A replica is considered behind while any of the following is true, and for two election timeouts afterwards:
 *
 * <ul>
 *   <li>An entry committed more than a heartbeat interval ago has not been applied.
 *   <li>No leader is known, so the commit index may be stale.
 *   <li>The replica has not warmed up.
 * </ul>
 *
 * <p>The result is a hint and never affects eligibility for election. Confined to the group's pipeline thread.
 */
final class ApplyLagTracker {
    private final RaftTiming timing;
    private long targetIndex;
    private long targetSetNs;
    private long lastBehindNs;
    private boolean isApplyOverdue;
    private boolean isBehind;

    ApplyLagTracker(RaftTiming timing) {
        this.timing = timing;
    }

    /**
     * Updates the lag status.
     *
     * @param appliedIndex index of the last entry applied to the state machine
     * @param commitIndex index of the last committed entry
     * @param isReady whether a leader is known and the replica has warmed up
     */
    @HotPath
    void update(long appliedIndex, long commitIndex, boolean isReady, long nowNs) {
        isApplyOverdue = appliedIndex < targetIndex && nowNs - targetSetNs > timing.heartbeatIntervalNs();
        if (appliedIndex >= targetIndex) {
            targetIndex = commitIndex;
            targetSetNs = nowNs;
        }
        if (isApplyOverdue || !isReady) {
            lastBehindNs = nowNs;
        }
        isBehind = nowNs - lastBehindNs < 2 * timing.electionTimeoutNs();
    }

    /**
     * Returns whether, at the last update, a committed entry had been waiting to be applied for more than a heartbeat
     * interval.
     */
    boolean isApplyOverdue() {
        return isApplyOverdue;
    }

    /** Returns whether clients would stall if this replica became leader; false before the first update. */
    @HotPath
    boolean isBehind() {
        return isBehind;
    }
}
