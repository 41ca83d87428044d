package io.grape.node;

import io.grape.client.ClientConfig;
import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.common.FaultException;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.config.NodeConfig;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.reads.points.QueryCounter;
import io.grape.server.metrics.ApiMetrics;
import io.grape.server.metrics.IngressCounter;
import io.grape.server.status.StatusPages;
import io.grape.store.group.HostedGroups;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running Grape node.
 *
 * <p>Resources are closed in reverse order of creation. If one of the node's threads fails, {@link #awaitShutdown}
 * throws and the caller must close the node. Thread-safe.
 */
public final class GrapeNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrapeNode.class);

    private final NodeConfig config;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final DiskFullClassifier diskFullClassifier;
    private final FatalHandler fatalHandler;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final NodeTelemetry telemetry;
    private NodeBuilder.@Nullable Started started;

    private GrapeNode(NodeConfig config) {
        this.config = config;
        this.diskFullClassifier = new DiskFullClassifier(config.dataDirectory());
        this.fatalHandler = new FatalHandler(stopped, diskFullClassifier);
        this.telemetry = new NodeTelemetry(config, fatalHandler, version());
    }

    /**
     * Starts a node: recovers its journal, opens its transport and starts its threads.
     *
     * @throws GrapeException if the node cannot start, for example with PORT_IN_USE, DATA_OWNED_BY_OTHER_NODE or
     *     DISK_SPACE
     */
    public static GrapeNode launch(NodeConfig config) {
        return launch(config, BootstrapPolicy.ALL_MEMBERS);
    }

    /**
     * Like {@link #launch(NodeConfig)}, with an explicit bootstrap policy.
     *
     * @param bootstrapPolicy determines when a node with a new data directory may vote; misuse of any policy other than
     *     {@code ALL_MEMBERS} can lose acknowledged writes
     */
    public static GrapeNode launch(NodeConfig config, BootstrapPolicy bootstrapPolicy) {
        return launch(config, bootstrapPolicy, NodeEnvironment.DEFAULT);
    }

    /**
     * Like {@link #launch(NodeConfig, Formation)}, with support for fault injection.
     *
     * @param environment the network faults, file system and clock to use
     */
    public static GrapeNode launch(NodeConfig config, BootstrapPolicy bootstrapPolicy, NodeEnvironment environment) {
        RuntimeCheck.run();
        try {
            return startOrRejoin(config, bootstrapPolicy, environment);
        } catch (GrapeException ex) {
            throw withRemedy(ex, config);
        }
    }

    private static GrapeNode startOrRejoin(
            NodeConfig config, BootstrapPolicy bootstrapPolicy, NodeEnvironment environment) {
        DataDirectory.requireSupportedFormat(config.dataDirectory());
        NodeThreads.validateAffinity(config.aeron());
        ExposureCheck.run(config, config.bindEndpoint()).ifPresent(risk -> LOG.warn("Node is insecure: {}", risk));
        try {
            return start(config, bootstrapPolicy, environment);
        } catch (FaultException ex) {
            if (ex.code() != ErrorCode.DATA_CORRUPT || !DataDirectory.isJournalLost(config.dataDirectory())) {
                throw ex;
            }
            return start(config, bootstrapPolicy, environment);
        }
    }

    private static GrapeNode start(NodeConfig config, BootstrapPolicy bootstrapPolicy, NodeEnvironment environment) {
        GrapeNode node = new GrapeNode(InitialGroups.resolve(config));
        try {
            node.started = new NodeBuilder(
                            node.config,
                            bootstrapPolicy,
                            environment,
                            node.fatalHandler,
                            node.resources,
                            node.telemetry)
                    .start();
        } catch (RuntimeException | Error ex) {
            // Clean up after an Error too: an embedding process that lacks the required JVM flags keeps running.
            node.closeAfterFailure(ex);
            if (node.diskFullClassifier.isDiskFull(ex)) {
                throw node.diskFullClassifier.toFault(ErrorCode.DISK_SPACE, ex);
            }
            throw ex;
        }
        LOG.info(
                "Node started: id={} endpoint={} members={} data={} sync={}",
                config.nodeId(),
                config.endpoint(),
                config.members().size(),
                config.dataDirectory().toAbsolutePath(),
                config.syncPolicy().configName());
        return node;
    }

    /** Adds the recovery command to a report of corruption. The components that detect it do not know the directory. */
    private static GrapeException withRemedy(GrapeException failure, NodeConfig config) {
        if (failure.code() != ErrorCode.DATA_CORRUPT || failure.details().reason() == ErrorReason.UNFINISHED_RECOVERY) {
            return failure;
        }
        Path data = config.dataDirectory().toAbsolutePath().normalize();
        String quote = data.toString().contains(" ") ? "\"" : "";
        String command = "grape recover " + quote + data + quote + " --data " + quote + data + ".recovered" + quote;
        return FaultException.corrupt(
                failure.getMessage() + ". If no other node has the data, salvage it with '" + command + "'", failure);
    }

    /** Returns the node's configuration. */
    public NodeConfig config() {
        return config;
    }

    /** Returns the probes, metrics and status pages, for a gateway or an embedding application to serve. */
    public StatusPages statusPages() {
        return telemetry.pages();
    }

    /** Sets the progress of the process's warm-up. The readiness probe fails below 100, but requests are served. */
    public void setWarmUpPercent(int percent) {
        telemetry.health().setWarmUpPercent(percent);
    }

    /** Adds a request that a gateway rejected for a missing or invalid key to the node's metrics. Thread-safe. */
    public void countAuthenticationFailure() {
        telemetry.requests().ingress().increment(IngressCounter.AUTHENTICATION_FAILURES);
    }

    /** Adds a read that a gateway rejected because of overload to the node's metrics. Thread-safe. */
    public void countShedRead() {
        requireStarted().node().queries().counters().increment(QueryCounter.SHED);
    }

    /** Returns the metrics in which a gateway records its requests. Thread-safe. */
    public ApiMetrics apiMetrics() {
        return telemetry.requests().api();
    }

    /** Returns the version of Grape. */
    public static String version() {
        String version = GrapeNode.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    /** Returns the node id of the metadata leader, or -1 if unknown. */
    public int leaderNodeId() {
        return started == null
                ? -1
                : started.replicas()
                        .get(HostedGroups.METADATA)
                        .hosted()
                        .status()
                        .leaderNodeId();
    }

    /** Returns the local replicas. */
    LocalReplicas replicas() {
        return requireStarted().replicas();
    }

    /**
     * Returns the media driver's directory, through which clients on the same machine can connect over shared memory.
     */
    public Path driverDirectory() {
        return requireStarted().driverDirectory();
    }

    /**
     * Returns settings for a client in this process. It reaches this node through shared memory and the others through UDP,
     * and executes the blocking reads that this node can serve on the calling thread.
     */
    public ClientConfig.Builder clientConfig() {
        return ClientConfig.builder()
                .ipc(driverDirectory())
                .localLink(requireStarted().localLink())
                .tlsCa(config.operation().security().tlsCa());
    }

    /** Returns the endpoint of each member by node id, as this node announces them to clients. */
    public Map<Integer, String> memberEndpoints() {
        return requireStarted().node().nodes().members().stream()
                .collect(Collectors.toMap(MemberConfig::nodeId, MemberConfig::endpoint));
    }

    private NodeBuilder.Started requireStarted() {
        if (started == null) {
            throw new IllegalStateException("the node did not start");
        }
        return started;
    }

    /**
     * Waits until the node is closed or fails.
     *
     * @throws GrapeException with the first failure, if one of the node's threads failed
     */
    public void awaitShutdown() throws InterruptedException {
        stopped.await();
        Throwable failure = fatalHandler.failure();
        if (failure instanceof GrapeException grapeException) {
            throw withRemedy(grapeException, config);
        }
        if (failure != null) {
            throw new GrapeException(ErrorCode.INTERNAL, "a node thread failed: " + failure, failure);
        }
    }

    /** Stops the threads, then closes their resources. Idempotent and thread-safe. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        telemetry.health().markStopping();
        RuntimeException closeFailure = closeAll();
        stopped.countDown();
        if (closeFailure != null) {
            throw closeFailure;
        }
        LOG.info("Node stopped: id={}", config.nodeId());
    }

    /**
     * Closes all resources on a separate thread. If the caller closed them and was interrupted, it would stop waiting
     * for the node's threads and release memory that they are still reading.
     */
    private @Nullable RuntimeException closeAll() {
        Executor closeThread = task -> new Thread(task, "grape-" + config.nodeId() + "-close").start();
        return CompletableFuture.supplyAsync(this::closeInOrder, closeThread).join();
    }

    private @Nullable RuntimeException closeInOrder() {
        RuntimeException firstFailure = null;
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception | Error ex) {
                RuntimeException failure = ex instanceof RuntimeException unchecked
                        ? unchecked
                        : new GrapeException(
                                ErrorCode.IO_FAILURE, "failed to close a resource during shutdown: " + ex, ex);
                if (firstFailure == null) {
                    firstFailure = failure;
                } else {
                    firstFailure.addSuppressed(failure);
                }
            }
        }
        return firstFailure;
    }

    private void closeAfterFailure(Throwable cause) {
        closed.set(true);
        RuntimeException closeFailure = closeAll();
        if (closeFailure != null) {
            cause.addSuppressed(closeFailure);
        }
        stopped.countDown();
    }
}
