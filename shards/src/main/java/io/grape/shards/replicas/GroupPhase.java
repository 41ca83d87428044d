package io.grape.shards.replicas;

import java.util.Arrays;

/** Lifecycle phase of a data group. */
public enum GroupPhase {
    /** The group is adding its initial members and is not yet in the shard table. */
    FORMING(0),
    /** The group is in the shard table and may own shards. */
    SERVING(1),
    /** The group still serves requests while its shards migrate to other groups. */
    RETIRING(2),
    /** The group owns no shards and has left the table. It can be reused for a node that joins later. */
    PARKED(3),
    /** The group lost its quorum while it owned no shards and was abandoned. Its id is never reused. */
    LOST(4);

    private final int code;

    GroupPhase(int code) {
        this.code = code;
    }

    /** Returns the code used on disk and in the wire protocol. */
    public int code() {
        return code;
    }

    /** Returns whether the group is in the shard table. */
    public boolean isInTable() {
        return this == SERVING || this == RETIRING;
    }

    /**
     * Returns the phase for a code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static GroupPhase of(int code) {
        return Arrays.stream(values())
                .filter(phase -> phase.code == code)
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("unknown group phase code " + code));
    }
}
