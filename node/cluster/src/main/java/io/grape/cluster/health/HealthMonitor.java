package io.grape.cluster.health;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.monitor.ClusterClock;
import io.grape.cluster.monitor.LinkMonitor;
import io.grape.cluster.monitor.PeerComparisons;
import io.grape.cluster.monitor.SlowNodeDetector;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.ShardGroup;
import io.grape.shards.health.Capacity;
import io.grape.shards.health.Health;
import io.grape.shards.health.PauseAwareClock;
import io.grape.shards.health.Problem;
import io.grape.shards.health.Problem.Kind;
import io.grape.shards.replicas.Layout;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Collects the problems that this node observes and those that its peers report. Run the agent on a thread that never blocks.
 * The other methods are thread-safe and never wait for another thread.
 */
public final class HealthMonitor implements Agent {
    /** Time between observations. */
    public static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The stalls that have the same effect on every replica, so that nodes can compare them. */
    private static final Set<Kind> STALLS = Set.of(Kind.PIPELINE_STALLED, Kind.SYNC_STALLED, Kind.APPLY_STALLED);

    private final Sources sources;
    private final HostedGroups groups;
    private final ClusterState cluster;
    private final LinkMonitor links;
    private final SlowNodeDetector slowNodes;
    private final ClusterClock clusterClock;
    private final QuorumWatch quorums;
    private final ProgressCheck progress;
    private final StorageCheck storage;
    private final PeerReports reports;
    private final NanoClock clock;
    private final PauseAwareClock runningTime;
    private volatile List<Problem> sampled = List.of();
    private long nextRunNs;
    private Set<Problem> previousStatus = Set.of();

    /**
     * The monitor's inputs, all of which are thread-safe.
     *
     * @param groups the local replicas
     * @param cluster the state of the metadata group
     * @param foreignPeers the senders from other clusters
     * @param keysDigest supplies the digest of the key file, or 0
     * @param otherProblems supplies what the runtime has found, such as outdated keys
     * @param pipelines the probe of each pipeline, by number
     * @param admission the duty cycles of the admission thread
     * @param suspected supplies the peers that the failure detector suspects
     * @param comparisons detect broken links, slow nodes and wrong clocks
     * @param isDiverged tests whether a group's replicas differ without a majority
     * @param disk monitors the data directory's volume
     * @param limits the storage budgets
     */
    public record Sources(
            HostedGroups groups,
            ClusterState cluster,
            ForeignPeers foreignPeers,
            LongSupplier keysDigest,
            Supplier<List<Problem>> otherProblems,
            List<PipelineProbe> pipelines,
            DutyCycles admission,
            Supplier<Set<Integer>> suspected,
            PeerComparisons comparisons,
            IntPredicate isDiverged,
            DiskSpaceMonitor disk,
            NodeLimits limits) {}

    /** Creates a monitor that sends its reports through {@code peers}. */
    public HealthMonitor(Sources sources, PeerSender peers, NanoClock clock) {
        this.sources = sources;
        this.groups = sources.groups();
        this.cluster = sources.cluster();
        this.links = sources.comparisons().links();
        this.slowNodes = sources.comparisons().slowNodes();
        this.clusterClock = sources.comparisons().clock();
        this.quorums = new QuorumWatch(groups.nodeId());
        this.progress = new ProgressCheck(sources, links);
        this.storage = new StorageCheck(groups, sources.disk(), sources.limits());
        this.reports = new PeerReports(
                groups, peers, sources.keysDigest(), Runtime.version().feature(), clock);
        this.clock = clock;
        this.runningTime = new PauseAwareClock(clock.nanoTime(), 4 * INTERVAL_NS);
    }

    @Override
    public int doWork() {
        long runningNs = runningTime.advance(clock.nanoTime());
        if (runningNs < nextRunNs) {
            return 0;
        }
        nextRunNs = runningNs + INTERVAL_NS;
        List<Problem> problems = new ArrayList<>(progress.run(runningNs));
        slowNodes.setStalledThread(problems.stream().map(Problem::kind).anyMatch(STALLS::contains));
        problems.addAll(slowNodes.problems());
        problems.addAll(clusterClock.problems());
        problems.addAll(storage.collections());
        if (cluster.layout() == Layout.FULL_COPIES) {
            problems.addAll(storage.adviseOnFullCopy());
        }
        problems.addAll(skippedEntries());
        for (HostedGroup group : groups.dataGroups()) {
            if (sources.isDiverged().test(group.groupId())) {
                problems.add(Problem.of(
                        Kind.DIVERGED,
                        Problem.ALL,
                        group.groupId(),
                        false,
                        "the replicas of group " + group.groupId() + " differ, and no majority agrees"));
            }
        }
        problems.addAll(sources.foreignPeers().problems(groups.nodeId()));
        problems.addAll(reports.differences());
        problems.addAll(sources.otherProblems().get());
        sampled = problems;

        // A report of a brief state, such as a leadership transfer, would outlast it.
        List<Problem> status = statusProblems();
        reports.send(concat(
                observations(), status.stream().filter(previousStatus::contains).toList()));
        previousStatus = Set.copyOf(status);
        boolean mayLackQuorum = !status.isEmpty() || !links.silentNodes().isEmpty();
        quorums.update(mayLackQuorum ? describeGroups() : List.of(), links.silentNodes(), runningNs);
        return 0;
    }

    /** Stores a validated {@code HealthReport} frame from a peer. */
    public void onReport(DirectBuffer frame, int offset) {
        reports.onReport(frame, offset);
    }

    /** Returns what this node observes beyond the status of its replicas, for clients that query every node. */
    public List<Problem> observations() {
        return concat(storage.freeSpace(), sampled);
    }

    /** Returns the problems that this node has found itself. */
    public List<Problem> localProblems() {
        return concat(statusProblems(), observations());
    }

    /** Returns the health of the cluster as this node knows it. */
    public Health health() {
        return new Health(describeGroups(), concat(localProblems(), reports.received()));
    }

    /** Measures the local replica of a data group, or all of them if given the metadata group. */
    public Capacity capacity(int groupId) {
        return storage.capacity(groupId);
    }

    /** Explains that this node has reached no quorum of a group for five seconds, or returns null if it has. */
    public @Nullable String missingQuorum(int groupId) {
        return quorums.reason(groupId);
    }

    private List<Health.Group> describeGroups() {
        return groups.router().table().groups().stream().map(this::describe).toList();
    }

    private Health.Group describe(ShardGroup group) {
        int groupId = group.groupId();
        HostedGroup local = groups.isMember(groupId) ? groups.get(groupId) : null;
        int desiredReplicas = cluster.desiredReplicas(groupId);
        return new Health.Group(
                groupId,
                group.members(),
                group.voters(),
                desiredReplicas,
                local == null ? Health.Group.UNKNOWN_LEADER : local.status().leaderNodeId());
    }

    private List<Problem> statusProblems() {
        List<Problem> problems = new ArrayList<>();
        for (HostedGroup group : groups.all()) {
            if (groups.isMember(group.groupId())) {
                problems.addAll(Problem.ofStatus(
                        groups.nodeId(),
                        group.groupId(),
                        group.status().leaderNodeId(),
                        group.status().isParticipating(),
                        group.state().quarantine().reason()));
            }
        }
        return problems;
    }

    private List<Problem> skippedEntries() {
        List<Problem> problems = new ArrayList<>();
        for (HostedGroup group : groups.all()) {
            String entry = group.state().skippedEntry();
            if (entry != null) {
                problems.add(Problem.ofReplica(
                        Kind.ENTRY_SKIPPED,
                        groups.nodeId(),
                        group.groupId(),
                        false,
                        "has skipped the committed " + entry));
            }
        }
        return problems;
    }

    private static List<Problem> concat(List<Problem> first, List<Problem> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    @Override
    public String roleName() {
        return "health";
    }
}
