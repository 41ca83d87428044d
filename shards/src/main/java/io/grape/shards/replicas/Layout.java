package io.grape.shards.replicas;

import java.util.Arrays;

/** How a cluster divides its data among its nodes. */
public enum Layout {
    /**
     * The layout until another is committed. A cluster with one data group keeps it until its nodes outnumber its replicas, and
     * any other has one group per node.
     */
    AUTOMATIC(0),

    /**
     * One data group has a replica on every node, up to {@link ReplicaTable#MAX_VOTERS}. Replicas beyond the replication
     * factor serve reads, but do not vote.
     */
    FULL_COPIES(1),

    /** Every node is the home of a data group, and each group has as many replicas as the replication factor. */
    PARTITIONED(2),

    /** The data groups of the bootstrap are kept, however many nodes join or leave. Needs feature version 6. */
    FIXED(3);

    private final int code;

    Layout(int code) {
        this.code = code;
    }

    /** Returns the code used on disk and in the wire protocol. */
    public int code() {
        return code;
    }

    /** Returns the layout for a code, or {@link #AUTOMATIC} for an unknown one. */
    public static Layout of(int code) {
        return Arrays.stream(values())
                .filter(layout -> layout.code == code)
                .findAny()
                .orElse(AUTOMATIC);
    }
}
