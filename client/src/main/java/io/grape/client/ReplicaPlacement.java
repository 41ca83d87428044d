package io.grape.client;

import io.grape.codecs.sbe.ReplicaRole;
import java.util.List;

/**
 * Where the replicas of the groups stand, and where they should, as the leader of group 0 knows it. Immutable.
 *
 * @param nodes    of the cluster, and those that were removed and have yet to leave it
 * @param metadata the nodes that vote in group 0, are to vote there, or leave it
 * @param groups   that hold points
 */
public record ReplicaPlacement(List<Node> nodes, List<Replica> metadata, List<Group> groups) {
    public ReplicaPlacement {
        nodes = List.copyOf(nodes);
        metadata = List.copyOf(metadata);
        groups = List.copyOf(groups);
    }

    /**
     * A node.
     *
     * @param nodeId     its number
     * @param isDraining whether its replicas are to go elsewhere, or it leaves
     */
    public record Node(int nodeId, boolean isDraining) {}

    /** How far a group is. */
    public enum Phase {
        /** Its members come together. */
        FORMING,
        /** It may own shards. */
        SERVING,
        /** Its shards are to go to other groups. */
        RETIRING,
        /** It owns nothing and serves nobody. */
        PARKED,
        /** It owned nothing when its nodes went for good; its number is not used again. */
        LOST,
        /** A phase of a newer version. */
        UNKNOWN
    }

    /**
     * A group.
     *
     * @param groupId            its number
     * @param home               node that it was made for
     * @param phase              how far it is
     * @param isPinned           whether a person chose its nodes
     * @param shards             shards that it owns
     * @param configurationIndex version of its members; -1 if no leader has named them yet
     * @param replicas           its nodes
     */
    public record Group(
            int groupId,
            int home,
            Phase phase,
            boolean isPinned,
            int shards,
            long configurationIndex,
            List<Replica> replicas) {
        public Group {
            replicas = List.copyOf(replicas);
        }

        /** Returns whether its members are those that are wanted. */
        public boolean isSettled() {
            return configurationIndex >= 0 && areVoters(replicas);
        }

        /** Returns whether the node is a member, or is to be one. */
        public boolean names(int nodeId) {
            return replicas.stream().anyMatch(replica -> replica.nodeId() == nodeId);
        }
    }

    /**
     * A node of a group.
     *
     * @param nodeId its number
     * @param role   what it is in the group
     */
    public record Replica(int nodeId, ReplicaRole role) {}

    /** Returns the groups that have a replica on a node, or are to have one. */
    public List<Group> groupsOf(int nodeId) {
        return groups.stream().filter(group -> group.names(nodeId)).toList();
    }

    /** Returns whether the node is one of the cluster, or has yet to leave it. */
    public boolean hasNode(int nodeId) {
        return nodes.stream().anyMatch(node -> node.nodeId() == nodeId);
    }

    /** Returns whether every group stands where it should, group 0 too. Before that a new node does not make up for the loss of another. */
    public boolean isSettled() {
        return areVoters(metadata) && groups.stream().allMatch(Group::isSettled);
    }

    private static boolean areVoters(List<Replica> replicas) {
        return replicas.stream().allMatch(replica -> replica.role() == ReplicaRole.VOTER);
    }
}
