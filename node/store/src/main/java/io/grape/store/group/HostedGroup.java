package io.grape.store.group;

import io.grape.platform.HotPath;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.state.StateMachine;
import java.util.function.LongSupplier;

/**
 * A group's local replica, as used by request handlers. Each component documents its own thread safety.
 *
 * @param groupId group id, 0 for the metadata group
 * @param state the replica's state machine
 * @param appliedIndex last applied index; read it before the state, so that a response never overstates its freshness
 * @param status the replica's Raft status
 */
public record HostedGroup(int groupId, StateMachine state, LongSupplier appliedIndex, GroupStatus status) {
    /** Returns whether the replica has found corruption. Thread-safe. */
    @HotPath
    public boolean isQuarantined() {
        return state.quarantine().isActive();
    }
}
