package io.grape.store.group;

import io.grape.platform.HotPath;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.digest.GroupDigests;
import io.grape.store.state.StateMachine;
import java.util.function.LongSupplier;

/**
 * A group's local replica, as used by request handlers. Each component documents its own thread safety.
 *
 * @param groupId group id, 0 for the metadata group
 * @param state the replica's state machine
 * @param appliedIndex last applied index; read it before the state, so that a response never overstates its freshness
 * @param status the replica's Raft status
 * @param digests consistency check state; unused in the metadata group
 * @param minReadIndex the index to apply before serving reads, which a previous replica on this node may have admitted
 */
public record HostedGroup(
        int groupId,
        StateMachine state,
        LongSupplier appliedIndex,
        GroupStatus status,
        GroupDigests digests,
        long minReadIndex) {
    /** Creates a replica that has no predecessor and runs no consistency checks. */
    public HostedGroup(int groupId, StateMachine state, LongSupplier appliedIndex, GroupStatus status) {
        this(groupId, state, appliedIndex, status, new GroupDigests(groupId, 1), 0);
    }

    /** Returns whether the replica has found corruption. Thread-safe. */
    @HotPath
    public boolean isQuarantined() {
        return state.quarantine().isActive();
    }

    /** Returns whether the replica leads and has applied the entries of earlier terms, so that its state is current. */
    @HotPath
    public boolean isReadyLeader() {
        return status.isLeader() && appliedIndex.getAsLong() >= status.readyIndex();
    }

    /** Returns the state machine of a data group. Must not be called for the metadata group. */
    @HotPath
    public DataStateMachine data() {
        return (DataStateMachine) state;
    }
}
