package io.grape.server.metrics;

import io.grape.codecs.RequestView;
import io.grape.engine.trace.CommitTrace;
import io.grape.engine.trace.CommitTrace.Stage;
import io.grape.engine.trace.RequestTracer;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.ProposalListener;
import io.grape.raft.pipeline.ReadySlots;
import io.grape.server.metrics.LatencyCollector.LabelledRecorder;
import io.grape.store.group.PerReplica;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Times the stages of each commit, and counts leadership changes.
 *
 * <p>Runs after the consensus agent in each duty cycle, and polls the groups that the agent visited or that are still
 * applying. A {@link CommitTrace} moves to its next stage when the group's progress reaches its index, so the resolution is
 * one duty cycle. Only leaders take samples, because a follower cannot observe when an entry was proposed.
 *
 * <p>Confined to the pipeline thread. Does not allocate in steady state.
 */
public final class ProgressTimer implements Agent, ProposalListener {
    private static final int MAX_PENDING_SAMPLES = 256;

    private final PerReplica<GroupView, GroupState> states;
    private final ReadySlots visited;
    private final NanoClock clock;
    private final RequestTracer tracer;
    private final RequestView write = new RequestView();
    private final Deque<CommitTrace> unused = new ArrayDeque<>();
    private final Map<Stage, LatencyRecorder> stageLatencies = new EnumMap<>(Stage.class);
    private final LatencyRecorder commitLatency = new LatencyRecorder();
    private final LatencyRecorder applyLatency = new LatencyRecorder();

    private volatile long electionsWon;
    private volatile long leaderChanges;
    private volatile long termChanges;

    /** Receives leadership changes. Called on the pipeline thread; must not block. */
    @FunctionalInterface
    public interface Listener {
        /** Called when a group's leader or term changes. {@code leaderNodeId} is -1 if there is no leader. */
        void onLeadershipChange(int groupId, long term, int leaderNodeId, boolean isLocal);
    }

    /** A group's traces in each stage, oldest first, and its last observed leadership state. */
    private static final class GroupState {
        private final GroupView group;
        private final Deque<CommitTrace> appending = new ArrayDeque<>();
        private final Deque<CommitTrace> syncing = new ArrayDeque<>();
        private final Deque<CommitTrace> replicating = new ArrayDeque<>();
        private final Deque<CommitTrace> applying = new ArrayDeque<>();
        private long term;
        private int leaderNodeId = -1;
        private boolean isLeader;

        GroupState(GroupView group) {
            this.group = group;
        }

        int pending() {
            return appending.size() + syncing.size() + replicating.size() + applying.size();
        }
    }

    private final Listener listener;

    /**
     * @param groups the pipeline's groups
     * @param visited indexes into {@code groups} of those that may have changed
     * @param clock monotonic clock
     * @param tracer logs slow commits
     * @param listener notified of leadership changes
     */
    public ProgressTimer(
            Supplier<List<GroupView>> groups,
            ReadySlots visited,
            NanoClock clock,
            RequestTracer tracer,
            Listener listener) {
        this.states = new PerReplica<>(groups, GroupState::new);
        this.visited = visited;
        this.clock = clock;
        this.listener = listener;
        this.tracer = tracer;
        for (Stage stage : Stage.values()) {
            stageLatencies.put(stage, new LatencyRecorder());
        }
    }

    /** Registers the latency and leadership metrics, summed over the timers of all pipelines. */
    public static void register(List<ProgressTimer> timers, MetricRegistrar registrar) {
        registrar.latencyHistogram(
                "grape_commit_seconds",
                "Time from append to commit on the leader, sampled once per duty cycle.",
                List.of(),
                () -> timers.stream()
                        .map(timer -> new LabelledRecorder(Labels.EMPTY, timer.commitLatency))
                        .toList());
        registrar.latencyHistogram(
                "grape_apply_seconds",
                "Time from append to apply on the leader, sampled once per duty cycle.",
                List.of(),
                () -> timers.stream()
                        .map(timer -> new LabelledRecorder(Labels.EMPTY, timer.applyLatency))
                        .toList());
        registrar.latencyHistogram(
                "grape_commit_stage_seconds",
                "Time that writes spend on the leader by stage (queue, append, sync, replication, apply),"
                        + " sampled once per duty cycle.",
                List.of("stage"),
                () -> timers.stream()
                        .flatMap(timer -> timer.stageLatencies.entrySet().stream())
                        .map(stage -> new LabelledRecorder(
                                Labels.of("stage", stage.getKey().label()), stage.getValue()))
                        .toList());
        registrar.counter(
                "grape_raft_elections_won_total",
                "Elections won by this node.",
                () -> timers.stream().mapToLong(timer -> timer.electionsWon).sum());
        registrar.counter(
                "grape_raft_leader_changes_total",
                "Leader changes observed across all groups, including loss of the leader.",
                () -> timers.stream().mapToLong(timer -> timer.leaderChanges).sum());
        registrar.counter(
                "grape_raft_term_changes_total",
                "Term changes observed across all groups.",
                () -> timers.stream().mapToLong(timer -> timer.termChanges).sum());
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        List<GroupState> bySlot = states.get();
        for (int slot = visited.takeFrom(0);
                slot != ReadySlots.NONE && slot < bySlot.size();
                slot = visited.takeFrom(slot + 1)) {
            GroupState state = bySlot.get(slot);
            poll(state, nowNs);
            // Poll again: progress on the apply thread does not mark the group as visited.
            if (!state.applying.isEmpty()) {
                visited.add(slot);
            }
        }
        return 0;
    }

    @HotPath
    private void poll(GroupState state, long nowNs) {
        boolean isLeader = state.group.status().isLeader();
        long term = state.group.term();
        int leaderNodeId = state.group.leaderNodeId();
        if (isLeader != state.isLeader || term != state.term || leaderNodeId != state.leaderNodeId) {
            onLeadershipChange(state, isLeader, term, leaderNodeId);
        }
        if (isLeader) {
            updateSamples(state, nowNs);
        }
    }

    @Override
    @HotPath
    public void onProposed(int slot, long index, DirectBuffer command, int offset, int length, long cycleNs) {
        List<GroupState> bySlot = states.get();
        if (slot >= bySlot.size() || !write.tryWrap(command, offset, length)) {
            return;
        }
        GroupState state = bySlot.get(slot);
        CommitTrace latest = state.appending.peekLast();
        if ((latest == null || !latest.tryAdd(write, index, cycleNs)) && state.pending() < MAX_PENDING_SAMPLES) {
            CommitTrace trace = unusedTrace();
            trace.begin(write, state.group.groupId(), index, cycleNs);
            endStage(trace, Stage.QUEUE, cycleNs);
            state.appending.add(trace);
        }
    }

    private CommitTrace unusedTrace() {
        return unused.isEmpty() ? new CommitTrace(tracer) : unused.removeLast();
    }

    @HotPath
    private void updateSamples(GroupState state, long nowNs) {
        GroupView group = state.group;
        long commitIndex = group.commitIndex();
        advance(state.appending, Stage.APPEND, group.status().writtenIndex(), state.syncing, nowNs);
        advance(
                state.syncing,
                Stage.SYNC,
                Math.max(group.status().durableIndex(), commitIndex),
                state.replicating,
                nowNs);
        advance(state.replicating, Stage.REPLICATION, commitIndex, state.applying, nowNs);
        advance(state.applying, Stage.APPLY, group.applied(), unused, nowNs);
    }

    @HotPath
    private void advance(Deque<CommitTrace> from, Stage stage, long reachedIndex, Deque<CommitTrace> to, long nowNs) {
        while (!from.isEmpty() && from.getFirst().lastIndex() <= reachedIndex) {
            endStage(from.getFirst(), stage, nowNs);
            to.add(from.removeFirst());
        }
    }

    @HotPath
    private void endStage(CommitTrace trace, Stage stage, long nowNs) {
        Objects.requireNonNull(stageLatencies.get(stage)).record(trace.endStage(stage, nowNs));
        if (stage == Stage.REPLICATION) {
            commitLatency.record(nowNs - trace.appendedNs());
        } else if (stage == Stage.APPLY) {
            applyLatency.record(nowNs - trace.appendedNs());
        }
    }

    /** Ends the traces in a stage, whose entries may be overwritten. The longest stalls end in this way. */
    private void abandon(Deque<CommitTrace> traces, Stage stage) {
        for (CommitTrace trace : traces) {
            trace.onLeadershipLost();
            Objects.requireNonNull(stageLatencies.get(stage)).record(trace.endStage(stage, clock.nanoTime()));
        }
        traces.clear();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void onLeadershipChange(GroupState state, boolean isLeader, long term, int leaderNodeId) {
        if (isLeader && !state.isLeader) {
            electionsWon++;
        }
        if (leaderNodeId != state.leaderNodeId) {
            leaderChanges++;
        }
        if (term != state.term) {
            termChanges++;
        }
        if (state.isLeader || !isLeader) {
            // Oldest first, because only one is logged.
            abandon(state.applying, Stage.APPLY);
            abandon(state.replicating, Stage.REPLICATION);
            abandon(state.syncing, Stage.SYNC);
            abandon(state.appending, Stage.APPEND);
        }
        state.isLeader = isLeader;
        state.term = term;
        state.leaderNodeId = leaderNodeId;
        listener.onLeadershipChange(state.group.groupId(), term, leaderNodeId, isLeader);
    }

    @Override
    public String roleName() {
        return "progress timer";
    }
}
