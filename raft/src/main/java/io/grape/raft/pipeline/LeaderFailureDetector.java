package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import io.grape.raft.core.RaftTiming;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a leader's process has stopped without waiting for the election timeout.
 *
 * <p>A host replies to a datagram for a closed port with ICMP port unreachable (RFC 1122, section 4.1.3.1), but
 * followers normally send only in reply to the leader. So when the leader's next message is overdue, the follower
 * probes it with an empty heartbeat batch five times per heartbeat interval. Probing ends when a message arrives, the
 * port is reported closed, or the election timeout expires. A slow, paused or partitioned leader causes no ICMP error
 * and gets the full timeout. No probes are sent in steady state.
 *
 * <p>Confined to the pipeline thread. Allocates only when a node is first seen as a leader.
 */
final class LeaderFailureDetector {
    /** Number of messages over which the expected gap decays to about a third. */
    private static final int DECAY_MESSAGES = 64;

    private final RaftTiming timing;
    private final PeerSender sender;
    private final List<MonitoredNode> nodes = new ArrayList<>();

    /** The result of checking a node. */
    enum Result {
        NONE,
        PROBE,
        STOPPED
    }

    private static final class MonitoredNode {
        private final int nodeId;
        private boolean isMonitored;
        private long lastContactNs;
        /** Decaying maximum of the recent gaps between messages. */
        private long expectedGapNs;

        private long nextProbeNs;
        private long unreachableCountAtContact;

        private MonitoredNode(int nodeId, long nowNs) {
            this.nodeId = nodeId;
            this.lastContactNs = nowNs;
        }
    }

    LeaderFailureDetector(RaftTiming timing, PeerSender sender) {
        this.timing = timing;
        this.sender = sender;
    }

    /**
     * Records a message that a node sent as leader. Replies must not be recorded, or two nodes would probe each other
     * indefinitely.
     */
    @HotPath
    void onLeaderMessage(int nodeId, long nowNs) {
        MonitoredNode node = find(nodeId);
        if (node != null && node.lastContactNs == nowNs) {
            return;
        }
        long unreachableCount = sender.portUnreachableCount(nodeId);
        // An early election would be unsafe with leader leases.
        if (unreachableCount == PeerSender.UNKNOWN || timing.leasePercent() > 0) {
            return;
        }
        if (node == null) {
            node = add(nodeId, nowNs);
        }
        long gapNs = node.isMonitored ? nowNs - node.lastContactNs : timing.heartbeatIntervalNs();
        node.expectedGapNs = Math.max(
                node.expectedGapNs - node.expectedGapNs / DECAY_MESSAGES,
                Math.min(gapNs, 2 * timing.heartbeatIntervalNs()));
        node.isMonitored = true;
        node.lastContactNs = nowNs;
        node.nextProbeNs = overdueNs(node);
        node.unreachableCountAtContact = unreachableCount;
    }

    @HotPath
    private @Nullable MonitoredNode find(int nodeId) {
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i).nodeId == nodeId) {
                return nodes.get(i);
            }
        }
        return null;
    }

    private MonitoredNode add(int nodeId, long nowNs) {
        nodes.add(new MonitoredNode(nodeId, nowNs));
        return nodes.getLast();
    }

    @HotPath
    private long overdueNs(MonitoredNode node) {
        return node.lastContactNs + node.expectedGapNs + timing.leaderProbeIntervalNs();
    }

    /** Returns the number of nodes ever seen as leaders. */
    @HotPath
    int count() {
        return nodes.size();
    }

    @HotPath
    int nodeId(int i) {
        return nodes.get(i).nodeId;
    }

    /** Checks a node; the caller acts on the result. Each stop is reported once. */
    @HotPath
    Result check(int i, long nowNs) {
        MonitoredNode node = nodes.get(i);
        // Ignore ICMP errors while messages still arrive on time: a firewall may be rejecting only the outbound
        // direction.
        if (!node.isMonitored || nowNs - overdueNs(node) < 0) {
            return Result.NONE;
        }
        boolean hasStopped = sender.portUnreachableCount(node.nodeId) > node.unreachableCountAtContact;
        node.isMonitored = !hasStopped && nowNs - node.lastContactNs < timing.electionTimeoutNs();
        if (hasStopped) {
            return Result.STOPPED;
        }
        if (nowNs - node.nextProbeNs < 0) {
            return Result.NONE;
        }
        node.nextProbeNs = nowNs + timing.leaderProbeIntervalNs();
        return Result.PROBE;
    }
}
