package io.grape.node;

import io.grape.codecs.FaultException;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.SecuritySettings;
import io.grape.raft.journal.ForceAgent;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.ReadySlots;
import io.grape.server.events.Events;
import io.grape.server.http.HttpEndpoint;
import io.grape.server.http.HttpSettings;
import io.grape.server.http.NodeHealth;
import io.grape.server.metrics.AeronCounters;
import io.grape.server.metrics.CheckpointMetrics;
import io.grape.server.metrics.GroupMetrics;
import io.grape.server.metrics.GroupView;
import io.grape.server.metrics.IngressMetrics;
import io.grape.server.metrics.JournalMetrics;
import io.grape.server.metrics.JournalView;
import io.grape.server.metrics.LatencyRecorder;
import io.grape.server.metrics.NodeMetrics;
import io.grape.server.metrics.ProgressTimer;
import io.grape.server.metrics.Registrar;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.metrics.ShardMetrics;
import io.grape.server.metrics.ShardView;
import io.grape.server.metrics.StoreMetrics;
import io.grape.server.security.KeyAuthenticator;
import io.grape.server.session.SessionRegistry;
import io.grape.store.checkpoint.CheckpointStep;
import io.grape.store.state.DiskRoom;
import io.grape.store.state.NodeBudget;
import io.grape.transport.NodeTransport;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntPredicate;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/**
 * What the node's operators see: made before anything else of the node, so that probes are answered while it starts, and
 * told of each part as it comes to be.
 *
 * <p>Thread: the one that starts the node; what it hands out says its own threads.
 */
final class Instruments implements AutoCloseable {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Registrar registrar = new Registrar(registry);
    private final RequestMetrics requests = new RequestMetrics(SystemNanoClock.INSTANCE);
    private final int nodeId;
    private final NodeHealth health;
    private final NodeBudget budget;
    private final LatencyRecorder forces = new LatencyRecorder();
    private final String syncPolicy;
    private final @Nullable KeyAuthenticator keys;
    private final @Nullable HttpEndpoint endpoint;
    private volatile @Nullable ShardView shards;
    private volatile List<GroupView> groups = List.of();
    private volatile IntPredicate isServed = groupId -> true;

    Instruments(NodeConfig config, FatalHandler fatal, String version) {
        nodeId = config.nodeId();
        health = new NodeHealth(fatal::failure);
        DiskRoom disk = new DiskRoom(
                config.dataDirectory().toFile()::getUsableSpace,
                (long) config.journal().minFreeMib() << 20,
                System::nanoTime);
        budget = new NodeBudget(config.limits().nodeBudgetBytes(), disk);
        syncPolicy = config.syncPolicy().configName();
        new NodeMetrics(config.nodeId(), version, health::isReady).register(registrar);
        requests.register(registrar);
        HttpSettings settings = config.operation().http();
        SecuritySettings security = config.operation().security();
        Path keysFile = security.pagesNeedKey() && settings.enabled() ? security.keysFile() : null;
        keys = keysFile == null ? null : KeyAuthenticator.open(keysFile);
        HttpEndpoint.Served served = new HttpEndpoint.Served(config.nodeId(), health, registry, () -> shards, keys);
        try {
            endpoint = settings.enabled() ? HttpEndpoint.open(settings, config.port(), served) : null;
        } catch (RuntimeException failed) {
            CloseHelper.quietClose(keys);
            throw failed;
        }
    }

    /** Returns what requests are counted in. */
    RequestMetrics requests() {
        return requests;
    }

    /** Returns the budget of all stores. */
    NodeBudget budget() {
        return budget;
    }

    /** Returns what forces are timed in. */
    LatencyRecorder forces() {
        return forces;
    }

    /**
     * Returns an agent for the pipeline that times the progress of its groups.
     *
     * @param hosted for which there is room here
     * @param visited those that may have changed
     * @param serves whether this node is a member of a group now
     */
    ProgressTimer progress(List<GroupView> hosted, ReadySlots visited, IntPredicate serves) {
        groups = List.copyOf(hosted);
        isServed = serves;
        ProgressTimer timer = new ProgressTimer(groups, visited, SystemNanoClock.INSTANCE, Events::leadership);
        timer.register(registrar);
        return timer;
    }

    /** Returns an agent for the pipeline that shows the progress of its groups as counters of the driver; after {@link #progress}. */
    AeronCounters counters(Journal journal, SessionRegistry sessions, NodeTransport transport, NanoClock clock) {
        return AeronCounters.of(
                nodeId, groups, () -> journal.counters().batches(), sessions::size, transport::newCounter, clock);
    }

    /** Takes in the parts of a node that has been put together. */
    void add(List<JournalView> journals, IngressMetrics ingress, ShardView shards) {
        new GroupMetrics(this::groups).register(registrar);
        new CheckpointMetrics(this::groups).register(registrar);
        new StoreMetrics(this::groups, budget).register(registrar);
        new JournalMetrics(journals, syncPolicy).register(registrar);
        new ShardMetrics(shards).register(registrar);
        ingress.register(registrar);
        this.shards = shards;
        health.started(this::groups);
    }

    private List<GroupView> groups() {
        return groups.stream().filter(group -> isServed.test(group.groupId())).toList();
    }

    /** Returns what hears of forces; a failed one ends the force agent with an exception, and with it the node. */
    ForceAgent.Listener forceListener() {
        return new ForceListener(forces);
    }

    private record ForceListener(LatencyRecorder forces) implements ForceAgent.Listener {
        @Override
        public void onForced(long durationNs) {
            forces.record(durationNs);
            Events.force(durationNs);
        }

        @Override
        public void onDurable(long position) {}

        @Override
        public void onForceFailed(FaultException fault) {
            throw fault;
        }
    }

    /** Records a step of a checkpoint; blocks of an arriving snapshot are too many to be told one by one. */
    static void record(int groupId, CheckpointStep step) {
        if (step != CheckpointStep.INCOMING_BLOCK) {
            Events.checkpointStep(groupId, step.name());
        }
    }

    /** Lets probes say that the node stops. */
    void stopping() {
        health.stopping();
    }

    /** Returns where the HTTP server listens, or null without one. */
    @Nullable
    String url() {
        return endpoint == null ? null : endpoint.url();
    }

    @Override
    public void close() {
        if (endpoint != null) {
            endpoint.close();
        }
        if (keys != null) {
            keys.close();
        }
    }
}
