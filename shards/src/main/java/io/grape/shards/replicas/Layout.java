package io.grape.shards.replicas;

/** How a cluster divides its data among its nodes. The ordinals are stored on disk and sent in status replies. */
public enum Layout {
    /** The settings decide when data groups are added. This is the layout of clusters created before 0.5. */
    AUTOMATIC,

    /**
     * One data group has a replica on every node, up to {@link ReplicaTable#MAX_VOTERS}. Replicas beyond the replication
     * factor serve reads, but do not vote.
     */
    FULL_COPIES,

    /** Every node is the home of a data group, and each group has as many replicas as the replication factor. */
    PARTITIONED;

    /** Returns the layout with an ordinal, or {@link #AUTOMATIC} for the null value that an older node implies. */
    public static Layout of(int ordinal) {
        return ordinal >= 0 && ordinal < values().length ? values()[ordinal] : AUTOMATIC;
    }
}
