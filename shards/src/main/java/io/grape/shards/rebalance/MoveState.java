package io.grape.shards.rebalance;

/** State of one move in a rebalance run. */
public enum MoveState {
    /** The migration has not started. */
    WAITS(0),
    /** The migration is in progress. */
    MOVES(1),
    /** The destination owns the shard, and neither group has anything left to do. */
    DONE(2),
    /** The migration was aborted, or the move is obsolete. */
    GIVEN_UP(3);

    private final int number;

    MoveState(int number) {
        this.number = number;
    }

    /** Returns the code used in the wire protocol. */
    public int number() {
        return number;
    }

    /** Returns the state for a wire code, or {@link #GIVEN_UP} if the code is unknown. */
    public static MoveState of(int number) {
        for (MoveState state : values()) {
            if (state.number == number) {
                return state;
            }
        }
        return GIVEN_UP;
    }
}
