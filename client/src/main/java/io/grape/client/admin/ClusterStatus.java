package io.grape.client.admin;

import io.grape.shards.health.ClusterHealth;
import io.grape.shards.health.Health;
import io.grape.shards.replicas.Layout;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The status of every node and Raft group, as returned by {@link io.grape.client.ClusterAdmin#status}. Nodes are queried
 * independently, so this is not an atomic snapshot. Immutable.
 *
 * @param nodes nodes in ascending id order
 * @param groups groups in ascending id order; the first is the metadata group and the others store points
 * @param shards total number of shards
 * @param assessment the health of the cluster and of each group
 */
public record ClusterStatus(List<Node> nodes, List<Group> groups, int shards, Health assessment) {
    private static final int METADATA_GROUP = 0;

    /** Creates a status with unmodifiable copies of the lists. */
    public ClusterStatus {
        nodes = List.copyOf(nodes);
        groups = List.copyOf(groups);
    }

    /**
     * The status of one node.
     *
     * @param nodeId node id
     * @param endpoint the node's address as {@code host:port}
     * @param status status of the node and its metadata group replica, or null if the request failed
     * @param error why the request failed; otherwise empty
     */
    public record Node(
            int nodeId, String endpoint, @Nullable NodeStatus status, String error) {}

    /**
     * The status of one Raft group.
     *
     * @param groupId group id
     * @param members ids of the nodes that host a replica
     * @param voters the members that count towards a quorum; the others only serve reads
     * @param replicas status of each replica that responded
     * @param shards number of shards that the group owns
     */
    public record Group(
            int groupId, List<Integer> members, List<Integer> voters, List<NodeStatus> replicas, int shards) {
        /** Returns the reported leader with the highest term, or -1 if no replica reports a leader. */
        public int leaderNodeId() {
            return replicas.stream()
                    .filter(status -> status.leaderNodeId() >= 0)
                    .max(Comparator.comparingLong(NodeStatus::term))
                    .map(NodeStatus::leaderNodeId)
                    .orElse(-1);
        }

        /** Returns the highest feature version that a replica has activated, or 0 if none responded. */
        public int featureVersion() {
            return replicas.stream()
                    .mapToInt(NodeStatus::activeFeatureVersion)
                    .max()
                    .orElse(0);
        }

        /** Returns the highest reported term. */
        public long term() {
            return replicas.stream().mapToLong(NodeStatus::term).max().orElse(0);
        }

        /** Returns the highest reported commit index. */
        public long commitIndex() {
            return replicas.stream().mapToLong(NodeStatus::commitIndex).max().orElse(0);
        }

        /** Returns the highest reported number of points, or 0 for the metadata group. */
        public long points() {
            return groupId == METADATA_GROUP
                    ? 0
                    : replicas.stream().mapToLong(NodeStatus::points).max().orElse(0);
        }

        /** Returns the number of committed entries that a replica has yet to apply. */
        public long lag(NodeStatus replica) {
            return Math.max(0, commitIndex() - replica.appliedIndex());
        }

        /** Returns the greatest {@link #lag} among the replicas that responded. */
        public long maxLag() {
            return replicas.stream().mapToLong(this::lag).max().orElse(0);
        }

        /** Returns the status of the replica on a node, or null if it did not respond. */
        public @Nullable NodeStatus replica(int nodeId) {
            return replicas.stream()
                    .filter(status -> status.nodeId() == nodeId)
                    .findFirst()
                    .orElse(null);
        }
    }

    /** Returns the worst health of any group. */
    public ClusterHealth health() {
        return assessment.status();
    }

    /** Explains why the {@link #health} is not green; empty if it is. */
    public List<String> reasons() {
        return assessment.reasons();
    }

    /** Returns what an operator should do before it becomes a problem, such as partitioning the cluster. */
    public List<String> advice() {
        return assessment.advice();
    }

    /** Returns the layout that the cluster has or is changing to; automatic if no node responded. */
    public Layout layout() {
        return groups.getFirst().replicas().stream()
                .max(Comparator.comparingLong(NodeStatus::appliedIndex))
                .map(NodeStatus::layout)
                .orElse(Layout.AUTOMATIC);
    }

    /** Explains which writes are atomic with the current number of data groups. */
    public String atomicity() {
        int dataGroups = groups.size() - 1;
        String outlook = layout() == Layout.FULL_COPIES
                ? "A node that joins takes a full copy, so this holds until the cluster is partitioned."
                : "If groups are added as nodes join, only writes to one point or one shard key stay atomic.";
        return dataGroups == 1
                ? "1 data group: every write of up to 8 MiB is atomic. " + outlook
                : dataGroups + " data groups: a write of up to 8 MiB to one point or one shard key is atomic."
                        + " Other batches and writes by filter are not.";
    }

    /** Returns the leader of the metadata group, or -1 if there is none. */
    public int leaderNodeId() {
        return groups.getFirst().leaderNodeId();
    }

    /** Returns the feature version that the metadata group has activated, or 0 if no node responded. */
    public int featureVersion() {
        return groups.getFirst().featureVersion();
    }

    /** Returns when the last backup succeeded, to the second, or nothing if none has or no node responded. */
    public Optional<Instant> lastBackup() {
        return groups.getFirst().replicas().stream()
                .max(Comparator.comparingLong(NodeStatus::appliedIndex))
                .filter(status -> status.lastBackupMs() > 0)
                .map(status -> Instant.ofEpochSecond(status.lastBackupMs() / 1000));
    }

    /** Returns the number of points in all collections. */
    public long points() {
        return groups.stream().mapToLong(Group::points).sum();
    }

    /** Returns the greatest {@linkplain Group#lag lag} among a node's replicas, in log entries. */
    public long lagOf(int nodeId) {
        long max = 0;
        for (Group group : groups) {
            NodeStatus replica = group.replica(nodeId);
            max = Math.max(max, replica == null ? 0 : group.lag(replica));
        }
        return max;
    }

    /** Returns the ids of the groups that a node leads. */
    public List<Integer> groupsLedBy(int nodeId) {
        return groups.stream()
                .filter(group -> group.leaderNodeId() == nodeId)
                .map(Group::groupId)
                .toList();
    }
}
