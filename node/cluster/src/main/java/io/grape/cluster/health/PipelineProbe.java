package io.grape.cluster.health;

import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.shards.health.Problem.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Publishes the progress of one pipeline to the health thread. Runs on the pipeline's thread, which owns the Raft state
 * that it samples four times per second.
 */
public final class PipelineProbe implements Agent {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Supplier<List<RaftGroup>> groups;
    private final BooleanSupplier journalFull;
    private final NanoClock clock;
    private final DutyCycles pipeline = new DutyCycles();
    private final DutyCycles sync = new DutyCycles();
    private final DutyCycles apply = new DutyCycles();
    private final List<Follower> scratch = new ArrayList<>();
    private long lastSampleNs;
    private volatile List<Follower> followers = List.of();
    private volatile boolean isJournalFull;

    /** A member that lacks entries of the local leader, or whose responses that leader has not accepted lately. */
    record Follower(int groupId, int nodeId, long matchIndex, long lastIndex, boolean isSilent, boolean isVoter) {}

    /** Creates a probe. The suppliers are called on the pipeline's thread. */
    public PipelineProbe(Supplier<List<RaftGroup>> groups, BooleanSupplier journalFull, NanoClock clock) {
        this.groups = groups;
        this.journalFull = journalFull;
        this.clock = clock;
        this.lastSampleNs = clock.nanoTime();
    }

    /** Returns the agent that the pipeline's sync thread must run. */
    public Agent syncAgent() {
        return sync;
    }

    /** Returns the agent that the pipeline's apply thread must run. */
    public Agent applyAgent() {
        return apply;
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - lastSampleNs >= INTERVAL_NS) {
            lastSampleNs = nowNs;
            sample(nowNs);
        }
        return pipeline.doWork();
    }

    private void sample(long nowNs) {
        scratch.clear();
        List<RaftGroup> current = groups.get();
        for (int i = 0; i < current.size(); i++) {
            if (current.get(i).role() == Role.LEADER) {
                sampleFollowers(current.get(i), nowNs);
            }
        }
        followers = List.copyOf(scratch);
        isJournalFull = journalFull.getAsBoolean();
    }

    private void sampleFollowers(RaftGroup group, long nowNs) {
        long silenceNs = Math.max(
                TimeUnit.SECONDS.toNanos(ProgressWatch.STALL_S),
                group.config().timing().electionTimeoutNs());
        for (int i = 0; i < group.membership().memberCount(); i++) {
            int nodeId = group.membership().member(i);
            long match = group.matchIndex(nodeId);
            boolean isSilent = !group.isRecentlyActive(nodeId, silenceNs, nowNs);
            if (nodeId != group.config().nodeId() && (isSilent || match < group.lastIndex())) {
                scratch.add(new Follower(
                        group.config().groupId(),
                        nodeId,
                        match,
                        group.lastIndex(),
                        isSilent,
                        group.membership().isIncoming(nodeId)));
            }
        }
    }

    List<Follower> followers() {
        return followers;
    }

    /** Describes what keeps all of the pipeline's groups from making progress. Health thread only. */
    Map<Kind, String> faults(long nowNs) {
        Map<Kind, String> faults = new EnumMap<>(Kind.class);
        if (pipeline.isStalled(nowNs)) {
            faults.put(Kind.PIPELINE_STALLED, stalled("a pipeline thread"));
        }
        if (sync.isStalled(nowNs)) {
            faults.put(Kind.SYNC_STALLED, stalled("a journal sync"));
        }
        if (apply.isStalled(nowNs)) {
            faults.put(Kind.APPLY_STALLED, stalled("an apply thread"));
        }
        if (isJournalFull) {
            faults.put(Kind.STORAGE_FULL, "the journal has no disk space for its next segment; free some space");
        }
        return faults;
    }

    static String stalled(String subject) {
        return subject + " has been stalled for at least " + ProgressWatch.STALL_S + " s; check the disk and CPU";
    }

    @Override
    public String roleName() {
        return "pipeline-probe";
    }
}
