package io.grape.raft.core;

/**
 * The first moments after a follower was told that the process of its leader has ended: there is nobody to wait for, so it asks for
 * pre-votes at once, and again after pauses that double.
 *
 * <p>Only pre-votes are hurried. They change nothing, and a majority must have given the leader up, so a wrong word costs a few messages.
 * Haste is over as soon as a term rises or a leader is heard, and an election that fails then is repeated as any other. Since all
 * followers are told at about the same time, chance would not keep them from splitting the vote: of two that ask, one
 * {@linkplain #goesBefore goes before} the other. Thesis, section 9.6; docs/adr/0092. Thread: the group's pipeline.
 */
final class Haste {
    private final RaftTiming timing;

    /** Between two attempts; 0 while there is no haste. */
    private long pauseNs;

    Haste(RaftTiming timing) {
        this.timing = timing;
    }

    /**
     * Begins.
     *
     * @param isBehind whether clients would wait for this replica if it led
     * @return how long it lets others go first that are better suited, nanoseconds
     */
    long begin(boolean isBehind) {
        pauseNs = timing.knockIntervalNs();
        long intervalNs = timing.heartbeatIntervalNs();
        return timing.delayByPriorityNs(intervalNs) + (isBehind ? intervalNs / 2 : 0);
    }

    /** Pre-votes are asked for. */
    void onAttempt() {
        pauseNs = 2 * pauseNs < timing.electionTimeoutNs() / 2 ? 2 * pauseNs : 0;
    }

    void end() {
        pauseNs = 0;
    }

    boolean isOn() {
        return pauseNs > 0;
    }

    /** Returns the least time until the next attempt, nanoseconds. */
    long pauseNs() {
        return pauseNs;
    }

    /** Of two replicas with equal logs that ask at the same time. By turns, so that one node does not get all groups. */
    static boolean goesBefore(int nodeId, int rivalNodeId, int groupId) {
        return (nodeId < rivalNodeId) == (groupId % 2 == 0);
    }
}
