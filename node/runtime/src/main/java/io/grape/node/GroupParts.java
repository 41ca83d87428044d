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
 * What there is of one group on this node, between the opening of its checkpoints and the wiring of the pipeline.
 *
 * @param state       its state machine
 * @param checkpoints its checkpoints
 * @param applied     last index applied
 * @param raft        its consensus core
 */
record GroupParts(StateMachine state, GroupCheckpoints checkpoints, Sequence applied, RaftGroup raft) {
    private static final int APPLY_BATCH = 256;

    /** What a group waits for another one at most, but for one entry. */
    private static final long APPLY_TURN_NS = TimeUnit.MICROSECONDS.toNanos(250);

    int groupId() {
        return raft.config().groupId();
    }

    /** Returns the group as requests see it. */
    HostedGroup hosted(GroupSlot slot) {
        return new HostedGroup(groupId(), state, applied::get, slot.status());
    }

    /** Returns the group as metrics see it. */
    GroupView view(GroupSlot slot) {
        return new GroupView(groupId(), slot.status(), applied::get, state, checkpoints.counters());
    }

    /** Returns the agent that applies the group's entries and captures its state. */
    Agent applySide(GroupSlot slot, NanoClock clock) {
        ApplyAgent.Turn turn = new ApplyAgent.Turn(APPLY_BATCH, APPLY_TURN_NS, clock);
        ApplyAgent apply = new ApplyAgent(slot.log(), slot.published(), applied, checkpoints.applier(), turn);
        return checkpoints.applySide(apply, applied);
    }

    /** Returns what compacts the logs of all groups, for the pipeline's thread. */
    static Agent compaction(List<GroupParts> parts, NanoClock clock) {
        List<Agent> agents = parts.stream()
                .map(part -> part.checkpoints().pipelineSide(part.raft()))
                .toList();
        return Rounds.ofGroups("compaction", agents, slot -> false, new ReadySlots(agents.size()), clock);
    }

    /** Returns what applies the entries of all groups. */
    static Agent applySide(List<GroupParts> parts, GroupTable table, NanoClock clock) {
        List<Agent> agents = new ArrayList<>();
        for (int slot = 0; slot < parts.size(); slot++) {
            agents.add(parts.get(slot).applySide(table.at(slot), clock));
        }
        return Rounds.ofGroups("apply", agents, slot -> table.at(slot).hasUnapplied(), table.ready(), clock);
    }
}
