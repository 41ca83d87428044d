package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import io.grape.raft.core.RaftTiming;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a node that leads groups of this one, and is silent for longer than usual, has stopped.
 *
 * <p>A host answers a datagram for a port that nobody listens at (RFC 1122, section 4.1.3.1), but a follower that hears nothing sends nothing.
 * So it knocks: a frame without groups, five times a heartbeat interval, until the node is heard, a knock is refused, or the election timeout has
 * come anyway. A node that is slow, paused or cut off refuses nothing, and keeps all of its time. No knock is sent in steady state.
 *
 * <p>Thread: the pipeline. Allocates only when a node leads for the first time.
 */
final class LeaderWatch {
    /** Words after which a long silence is remembered with about a third of its length. */
    private static final int MEMORY = 64;

    private final RaftTiming timing;
    private final PeerSender sender;
    private final List<Watched> nodes = new ArrayList<>();

    /** What is to be done about a node now. */
    enum Finding {
        NOTHING,
        KNOCK,
        STOPPED
    }

    private static final class Watched {
        private final int nodeId;
        private boolean isAwaited;
        private long heardNs;
        /** The longest of its last silences. */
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

    /** A node has spoken as a leader. Answers do not count, or two nodes would keep each other knocking. */
    @HotPath
    void heard(int nodeId, long nowNs) {
        Watched node = find(nodeId);
        if (node != null && node.heardNs == nowNs) {
            return;
        }
        long refusals = sender.refusals(nodeId);
        // With leases nobody may act on it.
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

    /** Returns how many nodes were ever heard. */
    @HotPath
    int count() {
        return nodes.size();
    }

    @HotPath
    int nodeId(int i) {
        return nodes.get(i).nodeId;
    }

    /** Looks at a node; the caller does what is found. A stop is told once. */
    @HotPath
    Finding look(int i, long nowNs) {
        Watched node = nodes.get(i);
        // A node that is heard as ever is not given up for a firewall that refuses the other direction.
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
