package io.grape.simulation.node;

import com.lmax.disruptor.Sequence;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.StateMachine;

/**
 * The components of one group's replica in a simulated process.
 *
 * @param raft consensus core
 * @param log the group's log in the shared journal
 * @param applied last applied index
 * @param state state machine
 * @param applier observing wrapper around the state machine
 */
record SimGroup(RaftGroup raft, GroupLog log, Sequence applied, StateMachine state, CheckedApplier applier) {
    HostedGroup hosted(GroupSlot slot) {
        return new HostedGroup(slot.groupId(), state, applied::get, slot.status());
    }
}
