package io.grape.node.config;

import io.grape.raft.core.RaftTiming;

/**
 * Intervals and timeouts of consensus, and for how long clients are remembered.
 *
 * @param heartbeatMs       a leader speaks at least so often
 * @param electionTimeoutMs a follower that hears nothing for this long, or up to twice as long, starts an election
 * @param forceIntervalMs   for the policy {@code async}: time between two forces
 * @param clientExpiryMs    a client that wrote nothing for so long is forgotten, by the time that the log carries; the leader's
 *                          value counts
 * @param electionPriority  0 to 100: below 100 the node waits longer before it stands for election; a hint, for a machine that should
 *                          rather not lead
 * @param commitDelayMs     a follower to which nothing else is sent for so long is told of a commit by itself; 0 for at once
 * @param leasePercent      0 to 90, a share of the election timeout: so long after a majority was asked a leader answers
 *                          linearizable reads without asking again; 0 for always asking
 */
public record NodeTiming(
        int heartbeatMs,
        int electionTimeoutMs,
        int forceIntervalMs,
        int clientExpiryMs,
        int electionPriority,
        int commitDelayMs,
        int leasePercent) {
    private static final int DEFAULT_CLIENT_EXPIRY_MS = 3_600_000;
    private static final int DEFAULT_COMMIT_DELAY_MS = 2;
    private static final int MIN_CLIENT_EXPIRY_MS = 10_000;

    /** Checks the values. */
    public NodeTiming {
        if (heartbeatMs < 1 || forceIntervalMs < 1) {
            throw NodeConfig.invalid("raft.heartbeat-ms and sync.interval-ms must be at least 1");
        }
        if (clientExpiryMs < MIN_CLIENT_EXPIRY_MS) {
            throw NodeConfig.invalid("clients.expiry-ms must be at least " + MIN_CLIENT_EXPIRY_MS
                    + ": a client that is forgotten while it repeats a write cannot be told what became of it");
        }
        if (electionPriority < 0 || electionPriority > RaftTiming.HIGHEST_PRIORITY) {
            throw NodeConfig.invalid("raft.election-priority must be 0 to " + RaftTiming.HIGHEST_PRIORITY);
        }
        if (commitDelayMs < 0 || commitDelayMs > heartbeatMs) {
            throw NodeConfig.invalid(
                    "raft.commit-delay-ms must be 0 to raft.heartbeat-ms, as a heartbeat tells of commits too");
        }
        if (leasePercent < 0 || leasePercent > RaftTiming.LONGEST_LEASE_PERCENT) {
            throw NodeConfig.invalid("raft.lease-percent must be 0 to " + RaftTiming.LONGEST_LEASE_PERCENT
                    + ": what is missing to 100 is how much faster one node's clock may go than another's");
        }
        if (electionTimeoutMs < 4 * heartbeatMs) {
            throw NodeConfig.invalid("raft.election-timeout-ms must be at least four times raft.heartbeat-ms: a lost "
                    + "heartbeat or two must not cost an election");
        }
    }

    /** As given, as willing to lead as any, with the commit delay by default and without leases. */
    public NodeTiming(int heartbeatMs, int electionTimeoutMs, int forceIntervalMs, int clientExpiryMs) {
        this(
                heartbeatMs,
                electionTimeoutMs,
                forceIntervalMs,
                clientExpiryMs,
                RaftTiming.HIGHEST_PRIORITY,
                DEFAULT_COMMIT_DELAY_MS,
                0);
    }

    /** As given, with clients remembered for an hour. */
    public NodeTiming(int heartbeatMs, int electionTimeoutMs, int forceIntervalMs) {
        this(heartbeatMs, electionTimeoutMs, forceIntervalMs, DEFAULT_CLIENT_EXPIRY_MS);
    }

    /** Returns values for a small, shared machine: an Aeron stream may need 200 ms to repair a lost last message. */
    public static NodeTiming defaults() {
        return new NodeTiming(50, 400, 10);
    }
}
