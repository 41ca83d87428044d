package io.grape.node.config;

import io.grape.common.config.Setting;
import io.grape.common.config.Setting.OnJoin;
import io.grape.common.config.Settings;
import io.grape.raft.core.RaftTiming;

/** Intervals and timeouts for Raft, journal syncs and client expiry. */
public record NodeTiming(
        @Setting(
                key = "raft.heartbeat-ms",
                defaultValue = "50",
                min = 1,
                onJoin = OnJoin.COPIED,
                description = "Interval between leader heartbeats; up to twice as long for hibernating groups")
        int heartbeatMs,

        @Setting(
                key = "raft.election-timeout-ms",
                defaultValue = "400",
                onJoin = OnJoin.COPIED,
                description =
                        "A follower starts an election after one to two times this long without leader contact; at least four times raft.heartbeat-ms")
        int electionTimeoutMs,

        @Setting(
                key = "sync.interval-ms",
                defaultValue = "10",
                min = 1,
                description = "Interval between journal syncs under the async policy")
        int syncIntervalMs,

        @Setting(
                key = "clients.expiry-ms",
                defaultValue = "3600000",
                min = 10_000,
                rangeReason = "so that deduplication state outlasts retries",
                onJoin = OnJoin.COPIED,
                description = "Discard a client's deduplication state after this long without a write; the leader's "
                        + "value applies")
        int clientExpiryMs,

        @Setting(
                key = "raft.lease-percent",
                defaultValue = "0",
                min = 0,
                max = RaftTiming.MAX_LEASE_PERCENT,
                rangeReason = "to leave a margin for clock drift",
                description = "Leader lease for reads, as a percentage of the election timeout; 0 confirms leadership "
                        + "for every read. Only voters with leases enabled and an equal or longer election "
                        + "timeout count towards a lease")
        int leasePercent) {
    /** Validates the settings. */
    public NodeTiming {
        if (electionTimeoutMs < 4 * heartbeatMs) {
            throw NodeConfig.invalid("raft.election-timeout-ms must be at least four times raft.heartbeat-ms ("
                    + heartbeatMs + ") to tolerate lost heartbeats, but is " + electionTimeoutMs);
        }
    }

    /** Returns defaults suited to a small, shared machine, where Aeron may need 200 ms to recover from tail loss. */
    public static NodeTiming defaults() {
        return Settings.defaults(NodeTiming.class);
    }
}
