package io.grape.shards.rebalance;

/** State of one move in a rebalance run. */
public enum MoveState {
    /** The migration has not started. */
    PENDING(0),
    /** The migration is in progress. */
    RUNNING(1),
    /** The destination owns the shard, and neither group has anything left to do. */
    DONE(2),
    /** The migration was aborted, or the move is obsolete. */
    ABORTED(3);

    private final int code;

    MoveState(int code) {
        this.code = code;
    }

    /** Returns the code used in the wire protocol. */
    public int code() {
        return code;
    }

    /** Returns the state for a wire code, or {@link #ABORTED} if the code is unknown. */
    public static MoveState of(int code) {
        for (MoveState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        return ABORTED;
    }
}
