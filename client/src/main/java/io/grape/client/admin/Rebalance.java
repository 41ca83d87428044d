package io.grape.client.admin;

import io.grape.shards.planner.MoveReason;
import io.grape.shards.rebalance.MoveState;
import java.util.List;

/**
 * A shard rebalancing plan and its progress, as reported by the metadata group's leader.
 *
 * @param runId id of the current or most recent run; 0 if there has been none
 * @param isRunning whether the plan is being executed
 * @param isPaused whether starting new migrations is suspended
 * @param isAutomatic whether the leader starts rebalancing automatically
 * @param underReplicated number of under-replicated groups; no migration starts unless this is 0
 * @param maxConcurrent maximum number of concurrent migrations
 * @param etaMs estimated time to completion in milliseconds, based on the rate so far; -1 if unknown
 * @param moves the migrations in execution order; at most 1024
 * @param summary human-readable summary of the plan, with the imbalance before and after it and the bound
 * @param oversizedShards shards that are too large or busy to balance, which the summary describes
 * @see io.grape.client.ShardAdmin
 */
public record Rebalance(
        long runId,
        boolean isRunning,
        boolean isPaused,
        boolean isAutomatic,
        int underReplicated,
        int maxConcurrent,
        long etaMs,
        List<Move> moves,
        String summary,
        List<Integer> oversizedShards) {
    /** Creates a plan with an unmodifiable copy of {@code moves}. */
    public Rebalance {
        moves = List.copyOf(moves);
        oversizedShards = List.copyOf(oversizedShards);
    }

    /**
     * The planned migration of one shard.
     *
     * @param shard the shard number
     * @param from the group that owned the shard when the plan was created
     * @param to the destination group
     * @param reason the planner's reason for the move
     * @param state current state of the move
     * @param bytes size of the shard in bytes; 0 if not yet measured
     * @param bytesDone bytes copied to the destination so far
     */
    public record Move(int shard, int from, int to, MoveReason reason, MoveState state, long bytes, long bytesDone) {}

    /**
     * Counts the moves in a given state.
     *
     * @param state the state to match
     * @return the number of matching moves
     */
    public int count(MoveState state) {
        return (int) moves.stream().filter(move -> move.state() == state).count();
    }

    /** Returns the total size of the shards in the plan, in bytes. */
    public long bytes() {
        return moves.stream().mapToLong(Move::bytes).sum();
    }

    /** Returns the total number of bytes copied so far. */
    public long bytesDone() {
        return moves.stream().mapToLong(Move::bytesDone).sum();
    }
}
