package io.grape.gateway.admin;

import io.grape.client.admin.ClusterStatus;
import io.grape.client.admin.NodeStatus;
import io.grape.shards.health.ClusterHealth;
import java.util.List;

/**
 * The health, members and Raft groups of the cluster.
 *
 * @param nodeId the node that collected the state
 * @param health the worst health of any group
 * @param reasons why the health is not green
 * @param leaderNodeId leader of the metadata group, or -1
 * @param shards number of shards
 * @param points number of points in all collections
 * @param members nodes in ascending id order
 * @param groups groups in ascending id order, starting with the metadata group
 * @param atomicity explains which writes are atomic with these groups
 * @param lastBackup when the last backup succeeded, in the format of RFC 3339, or empty
 * @param advice what an operator should do before it becomes a problem
 */
public record ClusterState(
        int nodeId,
        ClusterHealth health,
        List<String> reasons,
        int leaderNodeId,
        int shards,
        long points,
        List<Member> members,
        List<Group> groups,
        String atomicity,
        String lastBackup,
        List<String> advice) {
    /**
     * A node of the cluster.
     *
     * @param nodeId node id
     * @param endpoint address of the native protocol as {@code host:port}
     * @param reachable whether the node responded
     * @param version Grape version; empty if unreachable
     * @param leads groups that the node leads
     * @param lagEntries greatest lag among the node's replicas; 0 if unreachable
     */
    public record Member(
            int nodeId, String endpoint, boolean reachable, String version, List<Integer> leads, long lagEntries) {
        static Member of(ClusterStatus cluster, ClusterStatus.Node node) {
            NodeStatus status = node.status();
            return new Member(
                    node.nodeId(),
                    node.endpoint(),
                    status != null,
                    status == null ? "" : status.version(),
                    cluster.groupsLedBy(node.nodeId()),
                    cluster.lagOf(node.nodeId()));
        }
    }

    /**
     * A Raft group.
     *
     * @param groupId group id; 0 is the metadata group
     * @param health the group's health
     * @param leaderNodeId the leader, or -1
     * @param term highest reported term
     * @param commitIndex highest reported commit index
     * @param shards number of shards owned
     * @param points number of points stored
     * @param replicas one entry per member
     */
    public record Group(
            int groupId,
            ClusterHealth health,
            int leaderNodeId,
            long term,
            long commitIndex,
            int shards,
            long points,
            List<Replica> replicas) {
        static Group of(ClusterStatus cluster, ClusterStatus.Group group) {
            return new Group(
                    group.groupId(),
                    cluster.assessment().ofGroup(group.groupId()),
                    group.leaderNodeId(),
                    group.term(),
                    group.commitIndex(),
                    group.shards(),
                    group.points(),
                    group.members().stream()
                            .sorted()
                            .map(nodeId -> Replica.of(group, nodeId))
                            .toList());
        }
    }

    /**
     * One member's copy of a group.
     *
     * @param nodeId the hosting node
     * @param reachable whether the replica responded; if not, the other values are 0
     * @param appliedIndex highest log index applied
     * @param lagEntries committed entries not yet applied
     */
    public record Replica(int nodeId, boolean reachable, long appliedIndex, long lagEntries) {
        static Replica of(ClusterStatus.Group group, int nodeId) {
            NodeStatus status = group.replica(nodeId);
            return status == null
                    ? new Replica(nodeId, false, 0, 0)
                    : new Replica(nodeId, true, status.appliedIndex(), group.lag(status));
        }
    }
}
