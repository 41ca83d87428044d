package io.grape.shards.replicas;

/**
 * Adds, removes or relocates one replica of a group.
 *
 * @param groupId group id
 * @param from source node, or {@link #NO_NODE} to add a replica
 * @param to destination node, or {@link #NO_NODE} to remove a replica
 */
public record ReplicaMove(int groupId, int from, int to) {
    /** Marks an absent source or destination. */
    public static final int NO_NODE = -1;

    public ReplicaMove {
        if (from == to) {
            throw new IllegalArgumentException(
                    "cannot move a replica of group " + groupId + " from node " + from + " to itself");
        }
    }
}
