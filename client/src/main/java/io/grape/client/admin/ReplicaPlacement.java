package io.grape.client.admin;

import io.grape.codecs.sbe.ReplicaRole;
import io.grape.shards.replicas.Layout;
import java.util.List;

/**
 * An immutable snapshot of the current and desired replica placement, as returned by {@link io.grape.client.ClusterAdmin#placement}.
 *
 * @param nodes the cluster's nodes, including those whose removal is in progress
 * @param metadata the current, joining and leaving voters of the metadata group
 * @param groups the data groups
 * @param layout the layout that the cluster has or is changing to
 */
public record ReplicaPlacement(List<Node> nodes, List<Replica> metadata, List<Group> groups, Layout layout) {
    public ReplicaPlacement {
        nodes = List.copyOf(nodes);
        metadata = List.copyOf(metadata);
        groups = List.copyOf(groups);
    }

    /**
     * A node of the cluster.
     *
     * @param nodeId the node's id
     * @param isDraining whether the node is being drained or removed
     */
    public record Node(int nodeId, boolean isDraining) {}

    /** The lifecycle phase of a data group. */
    public enum Phase {
        /** The group is bootstrapping its initial members. */
        FORMING,
        /** The group is active and may own shards. */
        SERVING,
        /** The group's shards are being migrated to other groups. */
        RETIRING,
        /** The group owns no shards and serves no requests. */
        PARKED,
        /** The group permanently lost its nodes while it owned no shards. Its id is never reused. */
        LOST,
        /** The server reported a phase that this client version does not recognize. */
        UNKNOWN
    }

    /**
     * The placement of one data group.
     *
     * @param groupId the group's id
     * @param homeNodeId the node for which the group was created
     * @param phase the group's lifecycle phase
     * @param isPinned whether an operator chose the group's nodes
     * @param shards number of shards that the group owns
     * @param configurationIndex version of the group's membership; -1 if no leader has reported it yet
     * @param replicas the group's current and planned replicas
     */
    public record Group(
            int groupId,
            int homeNodeId,
            Phase phase,
            boolean isPinned,
            int shards,
            long configurationIndex,
            List<Replica> replicas) {
        public Group {
            replicas = List.copyOf(replicas);
        }

        /** Returns whether the group's actual membership matches its desired membership. */
        public boolean isSettled() {
            return configurationIndex >= 0 && areSettled(replicas);
        }

        /**
         * Checks whether the group is placed on a node.
         *
         * @param nodeId the node's id
         * @return whether the node has a current or planned replica of this group
         */
        public boolean includesNode(int nodeId) {
            return replicas.stream().anyMatch(replica -> replica.nodeId() == nodeId);
        }
    }

    /**
     * A current or planned replica of a group.
     *
     * @param nodeId the node that hosts the replica
     * @param role the replica's membership role
     */
    public record Replica(int nodeId, ReplicaRole role) {}

    /**
     * Finds the data groups that are placed on a node.
     *
     * @param nodeId the node's id
     * @return the groups with a current or planned replica on the node
     */
    public List<Group> groupsOf(int nodeId) {
        return groups.stream().filter(group -> group.includesNode(nodeId)).toList();
    }

    /**
     * Checks whether a node belongs to the cluster.
     *
     * @param nodeId the node's id
     * @return whether the node is a member, even if its removal is in progress
     */
    public boolean hasNode(int nodeId) {
        return nodes.stream().anyMatch(node -> node.nodeId() == nodeId);
    }

    /**
     * Returns whether every group, including the metadata group, has its desired membership and no further change to it
     * is planned. Until then, do not rely on a newly added node for fault tolerance.
     */
    public boolean isSettled() {
        return areSettled(metadata) && groups.stream().allMatch(Group::isSettled);
    }

    private static boolean areSettled(List<Replica> replicas) {
        return replicas.stream()
                .allMatch(replica -> replica.role() == ReplicaRole.VOTER || replica.role() == ReplicaRole.NON_VOTER);
    }
}
