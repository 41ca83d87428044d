package io.grape.node;

import com.lmax.disruptor.Sequence;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.ReadySlots;
import io.grape.server.metrics.GroupView;
import io.grape.store.checkpoint.GroupCheckpoints;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * The local components of one Raft group, held together while the node is being built.
 *
 * @param state the state machine
 * @param checkpoints the group's checkpoints
 * @param applied the last applied index
 * @param raft the Raft core
 */
record GroupParts(StateMachine state, GroupCheckpoints checkpoints, Sequence applied, RaftGroup raft) {
    private static final int APPLY_BATCH = 256;

    /** How long a group may use the apply thread before yielding to the next. It may overrun by one entry. */
    private static final long APPLY_TURN_NS = TimeUnit.MICROSECONDS.toNanos(250);

    int groupId() {
        return raft.config().groupId();
    }

    /** Returns the view of the group used to serve requests. */
    HostedGroup hosted(GroupSlot slot) {
        return new HostedGroup(groupId(), state, applied::get, slot.status());
    }

    /** Returns the view of the group used by metrics. */
    GroupView view(GroupSlot slot) {
        return new GroupView(groupId(), slot.status(), applied::get, state, checkpoints.counters());
    }

    /** Creates the agent that applies the group's entries and captures its state for checkpoints. */
    Agent applySide(GroupSlot slot, NanoClock clock) {
        ApplyAgent.Turn turn = new ApplyAgent.Turn(APPLY_BATCH, APPLY_TURN_NS, clock);
        ApplyAgent apply = new ApplyAgent(slot.log(), slot.published(), applied, checkpoints.applier(), turn);
        return checkpoints.applySide(apply, applied);
    }

    /** Creates the agent that compacts the logs of all groups on the pipeline thread. */
    static Agent compaction(List<GroupParts> parts, NanoClock clock) {
        List<Agent> agents = parts.stream()
                .map(part -> part.checkpoints().pipelineSide(part.raft()))
                .toList();
        return Rounds.ofGroups("compaction", agents, slot -> false, new ReadySlots(agents.size()), clock);
    }

    /** Creates the agent that applies the entries of all groups. */
    static Agent applySide(List<GroupParts> parts, GroupTable table, NanoClock clock) {
        List<Agent> agents = new ArrayList<>();
        for (int slot = 0; slot < parts.size(); slot++) {
            agents.add(parts.get(slot).applySide(table.at(slot), clock));
        }
        return Rounds.ofGroups("apply", agents, slot -> table.at(slot).hasUnapplied(), table.ready(), clock);
    }
}
