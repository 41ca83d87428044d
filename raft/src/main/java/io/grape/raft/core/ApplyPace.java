package io.grape.raft.core;

import io.grape.platform.HotPath;

/**
 * Whether the state machine of a replica keeps up with its log. One that does not can lead, but clients would wait until it has
 * applied everything: a node that has just started reads its whole log and opens its files first, which can take seconds.
 *
 * <p>It is behind while something that was committed a heartbeat interval ago is not applied, while it does not know a leader and so
 * not how far the log goes, while its first answers would be slow ones, and for two election timeouts after any of these. A hint: it never
 * changes who may be elected. Thread: the group's pipeline.
 */
final class ApplyPace {
    private final RaftTiming timing;
    private long owedIndex;
    private long owedSinceNs;
    private long behindNs;
    private boolean isLate;
    private boolean isBehind;

    ApplyPace(RaftTiming timing) {
        this.timing = timing;
    }

    /**
     * Looks at how far it is.
     *
     * @param appliedIndex last entry that the state machine has applied
     * @param commitIndex  last entry that it may apply
     * @param isReady      whether the commit index can be current, and answers would be as fast as they will be
     */
    @HotPath
    void look(long appliedIndex, long commitIndex, boolean isReady, long nowNs) {
        isLate = appliedIndex < owedIndex && nowNs - owedSinceNs > timing.heartbeatIntervalNs();
        if (appliedIndex >= owedIndex) {
            owedIndex = commitIndex;
            owedSinceNs = nowNs;
        }
        if (isLate || !isReady) {
            behindNs = nowNs;
        }
        isBehind = nowNs - behindNs < 2 * timing.electionTimeoutNs();
    }

    /** Returns whether something that was committed a heartbeat interval ago was not applied at the last look. */
    boolean isLate() {
        return isLate;
    }

    /** Returns whether clients would have to wait for this replica if it led; false if nobody ever looked. */
    @HotPath
    boolean isBehind() {
        return isBehind;
    }
}
