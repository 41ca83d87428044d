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
final class LeaderWatch {
    /** Number of messages over which the expected gap decays to about a third. */
    private static final int MEMORY = 64;

    private final RaftTiming timing;
    private final PeerSender sender;
    private final List<Watched> nodes = new ArrayList<>();

    /** The result of checking a node. */
    enum Finding {
        NOTHING,
        KNOCK,
        STOPPED
    }

    private static final class Watched {
        private final int nodeId;
        private boolean isAwaited;
        private long heardNs;
        /** Decaying maximum of the recent gaps between messages. */
        private long usualNs;

        private long knockNs;
        private long refusalsWhenHeard;

        private Watched(int nodeId, long nowNs) {
            this.nodeId = nodeId;
            this.heardNs = nowNs;
        }
    }

    LeaderWatch(RaftTiming timing, PeerSender sender) {
        this.timing = timing;
        this.sender = sender;
    }

    /**
     * Records a message that a node sent as leader. Replies must not be recorded, or two nodes would probe each other
     * indefinitely.
     */
    @HotPath
    void heard(int nodeId, long nowNs) {
        Watched node = find(nodeId);
        if (node != null && node.heardNs == nowNs) {
            return;
        }
        long refusals = sender.refusals(nodeId);
        // An early election would be unsafe with leader leases.
        if (refusals == PeerSender.UNTOLD || timing.leasePercent() > 0) {
            return;
        }
        if (node == null) {
            node = add(nodeId, nowNs);
        }
        long silenceNs = node.isAwaited ? nowNs - node.heardNs : timing.heartbeatIntervalNs();
        node.usualNs =
                Math.max(node.usualNs - node.usualNs / MEMORY, Math.min(silenceNs, 2 * timing.heartbeatIntervalNs()));
        node.isAwaited = true;
        node.heardNs = nowNs;
        node.knockNs = overdueNs(node);
        node.refusalsWhenHeard = refusals;
    }

    @HotPath
    private @Nullable Watched find(int nodeId) {
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i).nodeId == nodeId) {
                return nodes.get(i);
            }
        }
        return null;
    }

    private Watched add(int nodeId, long nowNs) {
        nodes.add(new Watched(nodeId, nowNs));
        return nodes.getLast();
    }

    @HotPath
    private long overdueNs(Watched node) {
        return node.heardNs + node.usualNs + timing.knockIntervalNs();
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
    Finding look(int i, long nowNs) {
        Watched node = nodes.get(i);
        // Ignore ICMP errors while messages still arrive on time: a firewall may be rejecting only the outbound
        // direction.
        if (!node.isAwaited || nowNs - overdueNs(node) < 0) {
            return Finding.NOTHING;
        }
        boolean hasStopped = sender.refusals(node.nodeId) > node.refusalsWhenHeard;
        node.isAwaited = !hasStopped && nowNs - node.heardNs < timing.electionTimeoutNs();
        if (hasStopped) {
            return Finding.STOPPED;
        }
        if (nowNs - node.knockNs < 0) {
            return Finding.NOTHING;
        }
        node.knockNs = nowNs + timing.knockIntervalNs();
        return Finding.KNOCK;
    }
}
