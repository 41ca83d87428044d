package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.NodeConfig;
import io.grape.raft.core.Formation;
import io.grape.store.checkpoint.CheckpointCounters;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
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
    private final NoRoom noRoom;
    private final FatalHandler fatal;
    private final AtomicBoolean closed = new AtomicBoolean();
    private @Nullable Assembly assembly;
    private @Nullable Instruments instruments;

    private GrapeNode(NodeConfig config) {
        this.config = config;
        this.noRoom = new NoRoom(config.dataDirectory());
        this.fatal = new FatalHandler(stopped, noRoom);
    }

    /**
     * Starts a node: recovers its journal, opens its transport and starts its threads.
     *
     * @throws GrapeException if the node cannot start, for example with PORT_IN_USE, DATA_OWNED_BY_OTHER_NODE or
     *     DISK_SPACE
     */
    public static GrapeNode launch(NodeConfig config) {
        return launch(config, Formation.ALL_MEMBERS);
    }

    /**
     * Like {@link #launch(NodeConfig)}, with an explicit bootstrap policy.
     *
     * @param formation determines when a node with a new data directory may vote; misuse of any policy other than
     *     {@code ALL_MEMBERS} can lose acknowledged writes
     */
    public static GrapeNode launch(NodeConfig config, Formation formation) {
        return launch(config, formation, NodeSeams.NONE);
    }

    /**
     * Like {@link #launch(NodeConfig, Formation)}, with support for fault injection.
     *
     * @param seams the network faults, file system and clock to use
     */
    public static GrapeNode launch(NodeConfig config, Formation formation, NodeSeams seams) {
        NodeThreads.requireProcessors(config.aeron());
        GrapeNode node = new GrapeNode(config);
        try {
            Instruments instruments = new Instruments(config, node.fatal, version());
            node.instruments = instruments;
            node.resources.push(instruments);
            node.assembly = Assembly.start(config, formation, seams, node.fatal, node.resources, instruments);
        } catch (RuntimeException | Error ex) {
            // Clean up after an Error too: an embedding process that lacks the required JVM flags keeps running.
            node.closeQuietly(ex);
            if (node.noRoom.explains(ex)) {
                throw node.noRoom.fault(ErrorCode.DISK_SPACE, ex);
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

    /** Returns the node's configuration. */
    public NodeConfig config() {
        return config;
    }

    /** Returns the URL of the HTTP server, or null if it is disabled. */
    public @Nullable String httpUrl() {
        return instruments == null ? null : instruments.url();
    }

    static String version() {
        String version = GrapeNode.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    /** Returns the node id of the metadata leader, or -1 if unknown. */
    public int leaderNodeId() {
        return assembly == null ? -1 : assembly.status().leaderNodeId();
    }

    /** Returns the checkpoint counters of a local group. */
    CheckpointCounters checkpointCounters(int groupId) {
        return started().checkpoints().get(groupId).counters();
    }

    /**
     * Returns the media driver's directory, through which clients on the same machine can connect over shared memory.
     */
    public Path driverDirectory() {
        return started().driverDirectory();
    }

    private Assembly started() {
        if (assembly == null) {
            throw new IllegalStateException("the node did not start");
        }
        return assembly;
    }

    /**
     * Waits until the node is closed or fails.
     *
     * @throws GrapeException with the first failure, if one of the node's threads failed
     */
    public void awaitShutdown() throws InterruptedException {
        stopped.await();
        Throwable failure = fatal.failure();
        if (failure instanceof GrapeException known) {
            throw known;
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
        if (instruments != null) {
            instruments.stopping();
        }
        RuntimeException failed = closeAll();
        stopped.countDown();
        if (failed != null) {
            throw failed;
        }
        LOG.info("Node stopped: id={}", config.nodeId());
    }

    /**
     * Closes all resources on a separate thread. If the caller closed them and was interrupted, it would stop waiting
     * for the node's threads and release memory that they are still reading.
     */
    private @Nullable RuntimeException closeAll() {
        AtomicReference<@Nullable RuntimeException> failed = new AtomicReference<>();
        Thread closing = new Thread(() -> failed.set(closeInOrder()), "grape-" + config.nodeId() + "-close");
        closing.start();
        boolean interrupted = false;
        while (closing.isAlive()) {
            try {
                closing.join();
            } catch (InterruptedException ex) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return failed.get();
    }

    private @Nullable RuntimeException closeInOrder() {
        RuntimeException first = null;
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception | Error ex) {
                RuntimeException failure = ex instanceof RuntimeException known
                        ? known
                        : new GrapeException(ErrorCode.IO_FAILURE, "failed to close a resource during shutdown: " + ex, ex);
                if (first == null) {
                    first = failure;
                } else {
                    first.addSuppressed(failure);
                }
            }
        }
        return first;
    }

    private void closeQuietly(Throwable because) {
        closed.set(true);
        RuntimeException failed = closeAll();
        if (failed != null) {
            because.addSuppressed(failed);
        }
        stopped.countDown();
    }
}
