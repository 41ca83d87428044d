package io.grape.raft.core;

/**
 * Shortens the election timer after the leader's process is reported to have stopped. The follower starts a pre-vote
 * immediately and retries with exponential backoff.
 *
 * <p>Only the pre-vote (Raft thesis, section 9.6) is accelerated. It changes no state and succeeds only if a majority
 * considers the leader failed, so a false report costs just a few messages. Normal timeouts resume when the term
 * increases or a message arrives from a leader.
 *
 * <p>All followers detect the failure at about the same time, so randomization would not prevent split votes. A
 * deterministic {@linkplain #winsTieBreak tie-break} decides between concurrent pre-candidates.
 *
 * <p>Confined to the group's pipeline thread.
 */
final class FastElectionTimer {
    private final RaftTiming timing;

    /** Minimum delay between attempts; 0 while the timer is inactive. */
    private long backoffNs;

    FastElectionTimer(RaftTiming timing) {
        this.timing = timing;
    }

    /**
     * Activates the timer.
     *
     * @param isBehind whether the local state machine is lagging
     * @return delay before the first attempt in nanoseconds, which gives better-suited replicas a head start
     */
    long start(boolean isBehind) {
        backoffNs = timing.leaderProbeIntervalNs();
        return isBehind ? timing.heartbeatIntervalNs() / 2 : 0;
    }

    /** Doubles the backoff, or deactivates the timer once the backoff would reach half the election timeout. */
    void onAttempt() {
        backoffNs = 2 * backoffNs < timing.electionTimeoutNs() / 2 ? 2 * backoffNs : 0;
    }

    void stop() {
        backoffNs = 0;
    }

    boolean isActive() {
        return backoffNs > 0;
    }

    /** Returns the minimum delay before the next attempt, in nanoseconds. */
    long backoffNs() {
        return backoffNs;
    }

    /**
     * Breaks the tie between concurrent pre-candidates with equal logs. The order alternates by group id, so that one
     * node does not win every group.
     */
    static boolean winsTieBreak(int nodeId, int rivalNodeId, int groupId) {
        return (nodeId < rivalNodeId) == (groupId % 2 == 0);
    }
}
