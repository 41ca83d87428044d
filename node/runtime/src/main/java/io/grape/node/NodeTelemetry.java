package io.grape.node;

import io.grape.cluster.monitor.PeerComparisons;
import io.grape.durability.Scrubber;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.engine.trace.RequestTracer;
import io.grape.node.assembly.NodeAssembly;
import io.grape.node.assembly.Pipeline;
import io.grape.node.assembly.ReplicaLifecycle;
import io.grape.node.config.NodeConfig;
import io.grape.platform.file.Inodes;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalCounter;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.server.events.Events;
import io.grape.server.metrics.AeronCounters;
import io.grape.server.metrics.CheckpointMetrics;
import io.grape.server.metrics.GroupMetrics;
import io.grape.server.metrics.GroupView;
import io.grape.server.metrics.HealthMetrics;
import io.grape.server.metrics.IngressMetrics;
import io.grape.server.metrics.IntegrityMetrics;
import io.grape.server.metrics.JournalMetrics;
import io.grape.server.metrics.JournalView;
import io.grape.server.metrics.LatencyRecorder;
import io.grape.server.metrics.MetricRegistrar;
import io.grape.server.metrics.NodeMetrics;
import io.grape.server.metrics.ProgressTimer;
import io.grape.server.metrics.QueryMetrics;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.metrics.ShardMetrics;
import io.grape.server.metrics.StoreMetrics;
import io.grape.server.session.SessionRegistry;
import io.grape.server.status.NodeHealth;
import io.grape.server.status.StatusPages;
import io.grape.shards.health.ShardView;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.group.HostedGroup;
import io.grape.transport.NodeTransport;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A node's metrics, health probes and status pages. Components are registered as they are created.
 *
 * <p>Set up by the thread that starts the node. The objects that it returns document their own thread safety.
 */
final class NodeTelemetry {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final MetricRegistrar registrar = new MetricRegistrar(registry);
    private final RequestMetrics requests = new RequestMetrics(SystemNanoClock.INSTANCE);
    private final NodeConfig config;
    private final NodeHealth health;
    private final NodeBudget budget;
    private final Map<Integer, LatencyRecorder> syncLatencies = new HashMap<>();
    private final List<ProgressTimer> timers = new ArrayList<>();
    private final StatusPages pages;
    private volatile @Nullable ShardView shards;
    private volatile Supplier<List<GroupView>> groups = List::of;
    private volatile IntPredicate isServed = groupId -> true;

    NodeTelemetry(NodeConfig config, FatalHandler fatalHandler, String version) {
        this.config = config;
        health = new NodeHealth(fatalHandler::failure);
        DiskSpaceMonitor disk = new DiskSpaceMonitor(
                config.dataDirectory().toFile()::getUsableSpace,
                () -> Inodes.available(config.dataDirectory()),
                (long) config.journal().minFreeMib() << 20,
                System::nanoTime);
        budget = new NodeBudget(config.limits().nodeBudgetBytes(), disk);
        new NodeMetrics(config.nodeId(), version, health::isReady).register(registrar);
        requests.register(registrar);
        pages = new StatusPages(config.nodeId(), health, registry, () -> shards);
    }

    /** Returns the request metrics. */
    RequestMetrics requests() {
        return requests;
    }

    /** Returns the capacity budget shared by all stores. */
    NodeBudget budget() {
        return budget;
    }

    private LatencyRecorder syncLatency(int pipelineId) {
        return syncLatencies.computeIfAbsent(pipelineId, _ -> new LatencyRecorder());
    }

    /**
     * Sets the groups to report.
     *
     * @param serves tests whether this node is currently a member of a group
     */
    void setGroups(Supplier<List<GroupView>> hosted, IntPredicate serves) {
        groups = hosted;
        isServed = serves;
    }

    /** Creates the agent that measures the commit and apply latency of a pipeline. */
    ProgressTimer createProgressTimer(
            Supplier<List<GroupView>> bySlot, ConsensusAgent consensus, NanoClock clock, RequestTracer tracer) {
        timers.add(new ProgressTimer(bySlot, consensus.groups().visited(), clock, tracer, Events::leadership));
        consensus.setProposalListener(timers.getLast());
        return timers.getLast();
    }

    /** Creates the agent that publishes group progress as Aeron counters. Call after {@link #setGroups}. */
    AeronCounters createCounters(
            List<Journal> journals, SessionRegistry sessions, NodeTransport transport, NanoClock clock) {
        LongSupplier batches = () -> {
            long sum = 0;
            for (int i = 0; i < journals.size(); i++) {
                sum += journals.get(i).counters().get(JournalCounter.BATCHES);
            }
            return sum;
        };
        return AeronCounters.of(config.nodeId(), groups, batches, sessions::size, transport::newCounter, clock);
    }

    /** Registers the metrics of the fully built node and marks it as started. */
    void onStarted(
            NodeAssembly node,
            PeerComparisons comparisons,
            IngressMetrics ingress,
            Scrubber scrubber,
            NodeShardView shards) {
        List<Pipeline> pipelines = node.pipelines();
        List<JournalView> journals = pipelines.stream()
                .map(pipeline -> new JournalView(
                        pipeline.id(),
                        pipeline.journal().counters(),
                        pipeline.consensus().counters(),
                        syncLatency(pipeline.id())))
                .toList();
        ProgressTimer.register(timers, registrar);
        new GroupMetrics(registrar, this::groups).register();
        // Includes replicas that are not members, which would otherwise be counted again if they rejoined.
        new CheckpointMetrics(registrar, groups).register();
        new StoreMetrics(registrar, this::groups, budget).register();
        new JournalMetrics(registrar, journals, config.syncPolicy().configName()).register();
        new IntegrityMetrics(
                        this::groups,
                        () -> node.groups().all().stream()
                                .map(HostedGroup::digests)
                                .toList(),
                        scrubber::verifiedBytes,
                        () -> pipelines.stream()
                                .mapToLong(pipeline -> pipeline.lifecycle().repairs())
                                .sum())
                .register(registrar);
        new QueryMetrics(
                        config.queryWorkers(),
                        node.queries().counters(),
                        node.queries().tracer())
                .register(registrar);
        new HealthMetrics(shards::health, comparisons.slowNodes(), comparisons.clock(), node.nodes()::members)
                .register(registrar);
        new ShardMetrics(registrar, shards).register();
        ingress.register(registrar);
        this.shards = shards;
        health.setAwaitedGroups(() -> pipelines.stream()
                .map(pipeline -> pipeline.lifecycle().awaitedGroup())
                .filter(groupId -> groupId != ReplicaLifecycle.NONE)
                .distinct()
                .toList());
        health.setProblems(shards.healthMonitor()::localProblems);
        health.markStarted(this::groups);
    }

    private List<GroupView> groups() {
        return groups.get().stream()
                .filter(group -> isServed.test(group.groupId()))
                .toList();
    }

    /** Returns a listener that records fsync latency. */
    LongConsumer syncListener(int pipelineId) {
        LatencyRecorder latency = syncLatency(pipelineId);
        return durationNs -> {
            latency.record(durationNs);
            Events.journalSync(durationNs);
        };
    }

    /** Emits a JFR event for a checkpoint step. Incoming snapshot blocks are skipped because they are too numerous. */
    static void recordCheckpointStep(int groupId, CheckpointStep step) {
        if (step != CheckpointStep.INCOMING_BLOCK) {
            Events.checkpointStep(groupId, step.name());
        }
    }

    StatusPages pages() {
        return pages;
    }

    NodeHealth health() {
        return health;
    }
}
