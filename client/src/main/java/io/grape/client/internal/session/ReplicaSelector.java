package io.grape.client.internal.session;

import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the replica for a read of points. A client that shares memory with a node uses that node's replica. Others
 * use the node with the fewest of their unanswered reads, and rotate among equals. A replica that fails to serve a read,
 * or is repeatedly much slower than another, is avoided for a time that doubles until it has recovered.
 *
 * <p>Used only by the polling thread. Allocates only when it first sees a replica.
 */
final class ReplicaSelector {
    private static final long MIN_AVOIDANCE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_AVOIDANCE_DOUBLINGS = 4;

    /** A reply is slow if it takes this many times another replica's average, plus {@link #SLOW_MARGIN_NS}. */
    private static final int SLOW_FACTOR = 4;

    private static final long SLOW_MARGIN_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Requests differ in cost, so one slow reply says little about the replica. */
    private static final int MAX_SLOW_REPLIES = 3;

    private static final int AVERAGED_REPLIES = 4;

    private final List<NodeSession> sessions;
    private final Int2ObjectHashMap<Node> nodes = new Int2ObjectHashMap<>();
    private long selections;
    private volatile @Nullable Node localNode;

    private static final class Node {
        private final Int2ObjectHashMap<Replica> replicas = new Int2ObjectHashMap<>();
        private int pendingReads;

        /** The latest end of the avoidance of any replica. */
        private volatile long avoidedUntilNs;

        private Node(long nowNs) {
            avoidedUntilNs = nowNs;
        }
    }

    /** What the client has observed of one group on one node. */
    static final class Replica {
        final int nodeId;
        private final Node node;
        private long lastSelection;
        private long avoidedUntilNs;
        private int doublings;
        private int slowReplies;
        private long averageNs;

        /** The lowest average among the alternatives when this replica was last selected, or 0 if there was none. */
        private long alternativeNs;

        private Replica(int nodeId, Node node, long nowNs) {
            this.nodeId = nodeId;
            this.node = node;
            this.avoidedUntilNs = nowNs;
        }

        /** Ends a read for which the replica was {@linkplain ReplicaSelector#acquire acquired}. */
        void release() {
            node.pendingReads--;
        }

        @HotPath
        void onReply(long latencyNs, long nowNs) {
            averageNs += (latencyNs - averageNs) / (averageNs == 0 ? 1 : AVERAGED_REPLIES);
            if (alternativeNs == 0 || latencyNs <= SLOW_FACTOR * alternativeNs + SLOW_MARGIN_NS) {
                slowReplies = 0;
                doublings = 0;
            } else if (++slowReplies >= MAX_SLOW_REPLIES) {
                onFailure(nowNs);
            }
        }

        /** Avoids the replica. Concurrent reads that fail together count once. */
        void onFailure(long nowNs) {
            if (!isAvoided(nowNs)) {
                // The successes of a local link are not reported, so a long time without failure also counts as
                // recovery.
                if (nowNs - avoidedUntilNs > MIN_AVOIDANCE_NS << MAX_AVOIDANCE_DOUBLINGS) {
                    doublings = 0;
                }
                avoidedUntilNs = nowNs + (MIN_AVOIDANCE_NS << doublings);
                if (avoidedUntilNs - node.avoidedUntilNs > 0) {
                    node.avoidedUntilNs = avoidedUntilNs;
                }
                doublings = Math.min(MAX_AVOIDANCE_DOUBLINGS, doublings + 1);
            }
        }

        private boolean isAvoided(long nowNs) {
            return nowNs - avoidedUntilNs < 0;
        }

        private boolean isBetterThan(Replica other) {
            return node.pendingReads == other.node.pendingReads
                    ? lastSelection < other.lastSelection
                    : node.pendingReads < other.node.pendingReads;
        }
    }

    /** Creates a selector over a live list of sessions. */
    ReplicaSelector(List<NodeSession> sessions) {
        this.sessions = sessions;
    }

    /**
     * Returns a replica, which the caller must release, or null if all are unreachable or avoided.
     *
     * @param overloaded a session to use only if there is no other, or null
     */
    @HotPath
    @Nullable
    Replica acquire(ShardTable table, int groupId, @Nullable NodeSession overloaded, long nowNs) {
        Replica best = null;
        Replica lastResort = null;
        long fastestNs = 0;
        for (int i = 0; i < sessions.size(); i++) {
            NodeSession session = sessions.get(i);
            if (!session.isRoutable() || !table.isMember(groupId, session.nodeId())) {
                continue;
            }
            Replica replica = replica(session.nodeId(), groupId, nowNs);
            if (replica.isAvoided(nowNs)) {
                continue;
            }
            if (session.equals(overloaded)) {
                lastResort = replica;
            } else if (session.endpoint().equals(ClientNetwork.IPC_ENDPOINT)) {
                localNode = replica.node;
                return select(replica, 0);
            } else if (best == null) {
                best = replica;
            } else {
                boolean isBetter = replica.isBetterThan(best);
                long otherNs = isBetter ? best.averageNs : replica.averageNs;
                if (fastestNs == 0 || (otherNs > 0 && otherNs < fastestNs)) {
                    fastestNs = otherNs;
                }
                best = isBetter ? replica : best;
            }
        }
        best = best == null ? lastResort : best;
        return best == null ? null : select(best, fastestNs);
    }

    /** Returns whether a replica of the node that shares memory with the client is avoided. Thread-safe. */
    boolean avoidsLocalNode(long nowNs) {
        Node node = localNode;
        return node != null && nowNs - node.avoidedUntilNs < 0;
    }

    private Replica select(Replica replica, long alternativeNs) {
        replica.alternativeNs = alternativeNs;
        replica.lastSelection = ++selections;
        replica.node.pendingReads++;
        return replica;
    }

    private Replica replica(int nodeId, int groupId, long nowNs) {
        Node node = nodes.get(nodeId);
        if (node == null) {
            node = new Node(nowNs);
            nodes.put(nodeId, node);
        }
        Replica replica = node.replicas.get(groupId);
        if (replica == null) {
            replica = new Replica(nodeId, node, nowNs);
            node.replicas.put(groupId, replica);
        }
        return replica;
    }
}
