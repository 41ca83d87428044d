package io.grape.server.metrics;

import io.grape.platform.HotPath;
import io.grape.raft.pipeline.ReadySlots;
import io.grape.server.metrics.LatencyFamily.Labelled;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Samples commit and apply latency, and counts leadership changes.
 *
 * <p>Runs after the consensus agent in each duty cycle, and polls the groups that the agent visited or that are still
 * applying. The newest entry of a cycle is timestamped, and its latency is recorded when the commit index and then
 * the applied index reach it. The resolution is therefore one duty cycle. Only leaders take samples, because a
 * follower cannot observe when an entry was proposed.
 *
 * <p>Confined to the pipeline thread. Does not allocate.
 */
public final class ProgressTimer implements Agent {
    private static final int MARKS = 256;

    private final Source[] sources;
    private final ReadySlots visited;
    private final NanoClock clock;
    private final LatencyRecorder commits = new LatencyRecorder();
    private final LatencyRecorder applies = new LatencyRecorder();

    private volatile long elected;
    private volatile long leaderChanges;
    private volatile long termChanges;

    /** Receives leadership changes. Called on the pipeline thread; must not block. */
    @FunctionalInterface
    public interface Listener {
        /** Called when a group's leader or term changes. {@code leaderNodeId} is -1 if there is no leader. */
        void onLeadership(int groupId, long term, int leaderNodeId, boolean isHere);
    }

    /** A group's ring of pending samples and its last observed leadership state. */
    private static final class Source {
        private final GroupProgress group;
        private final long[] indexes = new long[MARKS];
        private final long[] times = new long[MARKS];
        private long marked;
        private long committed;
        private long done;
        private long term;
        private int leaderNodeId = -1;
        private boolean leads;

        Source(GroupProgress group) {
            this.group = group;
        }
    }

    private final Listener listener;

    /**
     * @param groups the pipeline's groups
     * @param visited indexes into {@code groups} of those that may have changed
     * @param clock monotonic clock
     * @param listener notified of leadership changes
     */
    public ProgressTimer(List<? extends GroupProgress> groups, ReadySlots visited, NanoClock clock, Listener listener) {
        this.sources = groups.stream().map(Source::new).toArray(Source[]::new);
        this.visited = visited;
        this.clock = clock;
        this.listener = listener;
    }

    /** Registers the latency and leadership metrics. */
    public void register(Registrar registrar) {
        registrar.latencies(
                "grape_commit_seconds",
                "Time from append to commit on the leader, sampled once per duty cycle.",
                List.of(),
                () -> List.of(new Labelled(Labels.EMPTY, commits)));
        registrar.latencies(
                "grape_apply_seconds",
                "Time from append to apply on the leader, sampled once per duty cycle.",
                List.of(),
                () -> List.of(new Labelled(Labels.EMPTY, applies)));
        registrar.counter("grape_raft_elections_won_total", "Elections won by this node.", () -> elected);
        registrar.counter(
                "grape_raft_leader_changes_total",
                "Leader changes observed across all groups, including loss of the leader.",
                () -> leaderChanges);
        registrar.counter(
                "grape_raft_term_changes_total", "Term changes observed across all groups.", () -> termChanges);
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        for (int slot = visited.takeFrom(0); slot != ReadySlots.NONE; slot = visited.takeFrom(slot + 1)) {
            Source source = sources[slot];
            look(source, nowNs);
            // Poll again: progress on the apply thread does not mark the group as visited.
            if (source.done < source.committed) {
                visited.add(slot);
            }
        }
        return 0;
    }

    @HotPath
    private void look(Source source, long nowNs) {
        boolean leads = source.group.isLeader();
        long term = source.group.term();
        int leaderNodeId = source.group.leaderNodeId();
        if (leads != source.leads || term != source.term || leaderNodeId != source.leaderNodeId) {
            onLeadership(source, leads, term, leaderNodeId);
        }
        if (leads) {
            mark(source, nowNs);
        }
    }

    @HotPath
    private void mark(Source source, long nowNs) {
        long last = source.group.lastIndex();
        long newest = source.marked == 0 ? 0 : source.indexes[at(source.marked - 1)];
        if (last > newest && source.marked - source.done < MARKS) {
            source.indexes[at(source.marked)] = last;
            source.times[at(source.marked)] = nowNs;
            source.marked++;
        }
        long commit = source.group.commitIndex();
        while (source.committed < source.marked && source.indexes[at(source.committed)] <= commit) {
            commits.record(nowNs - source.times[at(source.committed)]);
            source.committed++;
        }
        long applied = source.group.applied();
        while (source.done < source.committed && source.indexes[at(source.done)] <= applied) {
            applies.record(nowNs - source.times[at(source.done)]);
            source.done++;
        }
    }

    @HotPath
    private static int at(long mark) {
        return (int) (mark & (MARKS - 1));
    }

    /** Discards pending samples, whose entries may be overwritten, and excludes existing entries from sampling. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void onLeadership(Source source, boolean leads, long term, int leaderNodeId) {
        if (leads && !source.leads) {
            elected++;
        }
        if (leaderNodeId != source.leaderNodeId) {
            leaderChanges++;
        }
        if (term != source.term) {
            termChanges++;
        }
        source.leads = leads;
        source.term = term;
        source.leaderNodeId = leaderNodeId;
        source.indexes[0] = source.group.lastIndex();
        source.marked = 1;
        source.committed = 1;
        source.done = 1;
        listener.onLeadership(source.group.groupId(), term, leaderNodeId, leads);
    }

    @Override
    public String roleName() {
        return "progress timer";
    }
}
