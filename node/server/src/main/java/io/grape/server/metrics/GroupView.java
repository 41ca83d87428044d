package io.grape.server.metrics;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.platform.Counters;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.state.StateMachine;
import java.util.function.LongSupplier;

/**
 * A view of a local replica for metrics and status pages. Readable from any thread.
 *
 * @param groupId group id
 * @param status Raft state
 * @param appliedIndex supplies the last applied index
 * @param state the replica's state machine
 * @param checkpoints checkpoint and snapshot counters
 */
public record GroupView(
        int groupId,
        GroupStatus status,
        LongSupplier appliedIndex,
        StateMachine state,
        Counters<CheckpointCounter> checkpoints) {

    /** Returns the leader's node id, or -1 if it is unknown. */
    public int leaderNodeId() {
        return status.leaderNodeId();
    }

    /** Returns the current term. */
    public long term() {
        return status.term();
    }

    /** Returns the local commit index. */
    public long commitIndex() {
        return status.commitIndex();
    }

    /** Returns the local applied index. */
    public long applied() {
        return appliedIndex.getAsLong();
    }

    /** Returns the index of the last entry in the local log. */
    public long lastIndex() {
        return status.lastIndex();
    }

    /** Returns the number of committed entries not yet applied. */
    public long applyLag() {
        return Math.max(0, status.commitIndex() - appliedIndex.getAsLong());
    }

    /** Returns the number of log entries not yet durable under the sync policy. */
    public long durableLag() {
        return Math.max(0, status.lastIndex() - status.durableIndex());
    }

    /** Returns whether the group has a known leader. */
    public boolean hasLeader() {
        return status.leaderNodeId() >= 0;
    }
}
