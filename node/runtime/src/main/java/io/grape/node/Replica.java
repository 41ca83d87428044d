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
 * @param appliedIndex the last applied index
 * @param raft the Raft core
 */
record Replica(StateMachine state, GroupCheckpoints checkpoints, Sequence appliedIndex, RaftGroup raft) {
    private static final int APPLY_BATCH = 256;

    /** How long a group may use the apply thread before yielding to the next. It may overrun by one entry. */
    private static final long APPLY_TIME_SLICE_NS = TimeUnit.MICROSECONDS.toNanos(250);

    int groupId() {
        return raft.config().groupId();
    }

    /** Returns the view of the group used to serve requests. */
    HostedGroup hosted(GroupSlot slot) {
        return new HostedGroup(groupId(), state, appliedIndex::get, slot.status());
    }

    /** Returns the view of the group used by metrics. */
    GroupView view(GroupSlot slot) {
        return new GroupView(groupId(), slot.status(), appliedIndex::get, state, checkpoints.counters());
    }

    /** Creates the agent that applies the group's entries and captures its state for checkpoints. */
    Agent applyAgent(GroupSlot slot, NanoClock clock) {
        ApplyAgent.Budget limits = new ApplyAgent.Budget(APPLY_BATCH, APPLY_TIME_SLICE_NS, clock);
        ApplyAgent apply = new ApplyAgent(slot.log(), slot.published(), appliedIndex, checkpoints.applier(), limits);
        return checkpoints.wrapApplyAgent(apply, appliedIndex);
    }

    /** Creates the agent that compacts the logs of all groups on the pipeline thread. */
    static Agent logCompactionAgent(List<Replica> replicas, NanoClock clock) {
        List<Agent> agents = replicas.stream()
                .map(replica -> replica.checkpoints().newLogCompactionAgent(replica.raft()))
                .toList();
        return GroupScheduler.ofGroups("compaction", agents, slot -> false, new ReadySlots(agents.size()), clock);
    }

    /** Creates the agent that applies the entries of all groups. */
    static Agent applyAgent(List<Replica> replicas, GroupTable table, NanoClock clock) {
        List<Agent> agents = new ArrayList<>();
        for (int slot = 0; slot < replicas.size(); slot++) {
            agents.add(replicas.get(slot).applyAgent(table.at(slot), clock));
        }
        return GroupScheduler.ofGroups("apply", agents, slot -> table.at(slot).hasUnapplied(), table.ready(), clock);
    }
}
