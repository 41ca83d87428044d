package io.grape.cluster.health;

import io.grape.cluster.health.PipelineProbe.Follower;
import io.grape.cluster.health.ProgressWatch.State;
import io.grape.cluster.monitor.LinkMonitor;
import io.grape.cluster.monitor.LinkMonitor.Link;
import io.grape.raft.journal.PipelineLayout;
import io.grape.shards.health.Problem;
import io.grape.shards.health.Problem.Kind;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Finds the threads, replicas and peers that do not keep up. Confined to the health thread. */
final class ProgressCheck {
    private final HostedGroups groups;
    private final List<PipelineProbe> pipelines;
    private final DutyCycles admission;
    private final PipelineLayout layout;
    private final Supplier<Set<Integer>> suspected;
    private final LinkMonitor links;

    // A watch that a run does not update is dropped, because its subject has caught up or is gone.
    private Map<Subject, ProgressWatch> previous = new HashMap<>();
    private Map<Subject, ProgressWatch> current = new HashMap<>();
    private long nowNs;

    private record Subject(int nodeId, int groupId) {}

    ProgressCheck(HealthMonitor.Sources sources, LinkMonitor links) {
        this.groups = sources.groups();
        this.pipelines = sources.pipelines();
        this.admission = sources.admission();
        this.layout = new PipelineLayout(pipelines.size() - 1);
        this.suspected = sources.suspected();
        this.links = links;
    }

    /** Returns the current problems. The time must exclude pauses of the process. */
    List<Problem> run(long runningNs) {
        nowNs = runningNs;
        previous = current;
        current = new HashMap<>();
        List<Problem> problems = new ArrayList<>();
        for (int sender : links.blockedSenders()) {
            String message = "node " + groups.nodeId() + " receives the heartbeats of node " + sender
                    + " but not its data, so the path between them is far too slow or drops long datagrams. Raise its MTU to 1280,"
                    + " or start nodes and clients with the JVM option -Daeron.mtu.length=N, where N is a multiple of"
                    + " 32 and at least 48 below the path's MTU";
            problems.add(Problem.of(Kind.SMALL_MTU, Problem.ALL, Problem.ALL, false, message));
        }
        for (Link link : links.brokenLinks()) {
            String message = "the link between node " + link.first() + " and node " + link.second()
                    + " is broken, although both are running; check their routes and firewalls";
            problems.add(Problem.of(Kind.BROKEN_LINK, Problem.ALL, Problem.ALL, false, message));
        }
        for (int nodeId : suspected.get()) {
            // The other end of a broken link still counts towards quorums.
            boolean isHeardByOthers = links.brokenLinks().contains(Link.between(groups.nodeId(), nodeId));
            // A suspicion must last, because an overloaded machine causes brief ones.
            if (!isHeardByOthers && watch(nodeId, Problem.ALL, 0, 1) == State.STALLED) {
                problems.add(Problem.of(
                        Kind.UNREACHABLE,
                        nodeId,
                        Problem.ALL,
                        false,
                        "node " + nodeId + " does not respond to its peers"));
            }
        }
        List<Map<Kind, String>> faults = new ArrayList<>();
        for (PipelineProbe pipeline : pipelines) {
            faults.add(pipeline.faults(nowNs));
            // The last sample of a stalled pipeline says nothing about its followers.
            if (!faults.getLast().containsKey(Kind.PIPELINE_STALLED)) {
                pipeline.followers().stream()
                        .filter(this::shouldKeepUp)
                        .forEach(follower -> checkFollower(follower, problems));
            }
        }
        if (admission.isStalled(nowNs)) {
            faults.forEach(
                    pipeline -> pipeline.put(Kind.ADMISSION_STALLED, PipelineProbe.stalled("the admission thread")));
        }
        for (HostedGroup group : groups.all()) {
            checkReplica(group, faults.get(layout.pipelineOf(group.groupId())), problems);
        }
        return problems;
    }

    /** A learner of a data group is listed in the table once it has caught up as a non-voter. */
    private boolean shouldKeepUp(Follower follower) {
        return follower.isVoter()
                || (follower.groupId() != HostedGroups.METADATA
                        && groups.members(follower.groupId()).contains(follower.nodeId()));
    }

    private void checkFollower(Follower follower, List<Problem> problems) {
        State state = watch(follower.nodeId(), follower.groupId(), follower.matchIndex(), follower.lastIndex());
        boolean isStalled = state == State.STALLED || follower.isSilent();
        if (isStalled || state == State.LAGGING) {
            String evidence = follower.isSilent()
                    ? "its leader receives no valid responses"
                    : "it has acknowledged index " + follower.matchIndex() + " of " + follower.lastIndex();
            problems.add(Problem.ofReplica(
                    isStalled ? Kind.REPLICATION_STALLED : Kind.LAGGING,
                    follower.nodeId(),
                    follower.groupId(),
                    false,
                    (isStalled ? "is not replicating" : "is lagging") + ": " + evidence));
        }
    }

    private void checkReplica(HostedGroup group, Map<Kind, String> faults, List<Problem> problems) {
        int nodeId = groups.nodeId();
        boolean isLeader = group.status().isLeader();
        faults.forEach((kind, text) ->
                problems.add(Problem.of(kind, nodeId, group.groupId(), isLeader, "node " + nodeId + ": " + text)));
        long committed = group.status().commitIndex();
        long applied = group.appliedIndex().getAsLong();
        // While its thread runs, an applied index that stands still means a long entry, which only delays writes.
        if (watch(nodeId, group.groupId(), applied, committed) != State.KEEPING_UP) {
            problems.add(Problem.ofReplica(
                    Kind.LAGGING,
                    nodeId,
                    group.groupId(),
                    isLeader,
                    "is lagging: it has applied index " + applied + " of " + committed));
        }
    }

    private State watch(int nodeId, int groupId, long position, long target) {
        if (position >= target) {
            return State.KEEPING_UP;
        }
        Subject subject = new Subject(nodeId, groupId);
        ProgressWatch watch = previous.computeIfAbsent(subject, _ -> new ProgressWatch());
        current.put(subject, watch);
        return watch.update(position, target, nowNs);
    }
}
