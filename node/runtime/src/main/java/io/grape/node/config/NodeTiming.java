package io.grape.node.config;

import io.grape.raft.core.RaftTiming;

/**
 * Intervals and timeouts for Raft, journal syncs and client expiry.
 *
 * @param heartbeatMs interval between leader heartbeats
 * @param electionTimeoutMs a follower starts an election after one to two times this long without leader contact
 * @param syncIntervalMs interval between journal syncs under the {@code async} policy
 * @param clientExpiryMs replicated log time without a write after which a client's deduplication state is discarded;
 *     the leader's value applies
 * @param leasePercent leader lease for linearizable reads, as 0 to 90 percent of the election timeout; 0 confirms
 *     leadership for every read
 */
public record NodeTiming(
        int heartbeatMs, int electionTimeoutMs, int syncIntervalMs, int clientExpiryMs, int leasePercent) {
    private static final int DEFAULT_CLIENT_EXPIRY_MS = 3_600_000;
    private static final int MIN_CLIENT_EXPIRY_MS = 10_000;

    /** Validates the settings. */
    public NodeTiming {
        NodeConfig.requireAtLeast("raft.heartbeat-ms", heartbeatMs, 1);
        NodeConfig.requireAtLeast("sync.interval-ms", syncIntervalMs, 1);
        if (clientExpiryMs < MIN_CLIENT_EXPIRY_MS) {
            throw NodeConfig.invalid("clients.expiry-ms must be at least " + MIN_CLIENT_EXPIRY_MS
                    + " so that deduplication state outlasts retries, but is " + clientExpiryMs);
        }
        if (leasePercent < 0 || leasePercent > RaftTiming.MAX_LEASE_PERCENT) {
            throw NodeConfig.invalid("raft.lease-percent must be between 0 and " + RaftTiming.MAX_LEASE_PERCENT
                    + " to leave a margin for clock drift, but is " + leasePercent);
        }
        if (electionTimeoutMs < 4 * heartbeatMs) {
            throw NodeConfig.invalid("raft.election-timeout-ms must be at least four times raft.heartbeat-ms ("
                    + heartbeatMs + ") to tolerate lost heartbeats, but is " + electionTimeoutMs);
        }
    }

    /** Uses a client expiry of one hour and no leases. */
    public NodeTiming(int heartbeatMs, int electionTimeoutMs, int syncIntervalMs) {
        this(heartbeatMs, electionTimeoutMs, syncIntervalMs, DEFAULT_CLIENT_EXPIRY_MS, 0);
    }

    /** Returns defaults suited to a small, shared machine, where Aeron may need 200 ms to recover from tail loss. */
    public static NodeTiming defaults() {
        return new NodeTiming(50, 400, 10);
    }
}
