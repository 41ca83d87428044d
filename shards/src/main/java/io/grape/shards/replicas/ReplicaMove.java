package io.grape.shards.replicas;

/**
 * Adds, removes or relocates one replica of a group.
 *
 * @param groupId group id
 * @param from source node, or {@link #NOBODY} to add a replica
 * @param to destination node, or {@link #NOBODY} to remove a replica
 */
public record ReplicaMove(int groupId, int from, int to) {
    /** Marks an absent source or destination. */
    public static final int NOBODY = -1;

    public ReplicaMove {
        if (from == to) {
            throw new IllegalArgumentException("cannot move a replica of group " + groupId + " from node " + from + " to itself");
        }
    }
}
