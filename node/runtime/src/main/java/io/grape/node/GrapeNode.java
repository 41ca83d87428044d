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
 * A running node.
 *
 * <p>Any thread may use it. What it opens it closes in the opposite order; a failure of one of its threads releases
 * {@link #awaitShutdown}, and the owner then closes it.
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
     * Starts a node: recovers its journal, opens its streams, and starts its threads.
     *
     * @throws GrapeException with the code of what is in the way: PORT_IN_USE, DATA_OWNED_BY_OTHER_NODE, DISK_SPACE ...
     */
    public static GrapeNode launch(NodeConfig config) {
        return launch(config, Formation.ALL_MEMBERS);
    }

    /**
     * As {@link #launch(NodeConfig)}, saying when a node on a new data directory may vote.
     *
     * @param formation anything but ALL_MEMBERS can lose acknowledged writes if what the operator vouches for is wrong
     */
    public static GrapeNode launch(NodeConfig config, Formation formation) {
        return launch(config, formation, NodeSeams.NONE);
    }

    /**
     * As {@link #launch(NodeConfig, Formation)}, with faults.
     *
     * @param seams what stands between the node and the world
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
            // An error too: a process that embeds the node without the flags that it needs goes on without it.
            node.closeQuietly(ex);
            if (node.noRoom.explains(ex)) {
                throw node.noRoom.fault(ErrorCode.DISK_SPACE, ex);
            }
            throw ex;
        }
        LOG.info(
                "node started id={} endpoint={} members={} data={} sync={}",
                config.nodeId(),
                config.endpoint(),
                config.members().size(),
                config.dataDirectory().toAbsolutePath(),
                config.syncPolicy().configName());
        return node;
    }

    /** Returns what the node was told. */
    public NodeConfig config() {
        return config;
    }

    /** Returns where the HTTP server listens, or null if the node has none. */
    public @Nullable String httpUrl() {
        return instruments == null ? null : instruments.url();
    }

    static String version() {
        String version = GrapeNode.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    /** Returns the leader of group 0 as known here, or -1. */
    public int leaderNodeId() {
        return assembly == null ? -1 : assembly.status().leaderNodeId();
    }

    /** Returns what became of the checkpoints of one of the node's groups. */
    CheckpointCounters checkpointCounters(int groupId) {
        return started().checkpoints().get(groupId).counters();
    }

    /** Returns where the files of the node's media driver lie: a client in the same machine may use it over shared memory. */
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
     * Waits until the node is closed or has failed.
     *
     * @throws GrapeException with the first failure of one of the node's threads
     */
    public void awaitShutdown() throws InterruptedException {
        stopped.await();
        Throwable failure = fatal.failure();
        if (failure instanceof GrapeException known) {
            throw known;
        }
        if (failure != null) {
            throw new GrapeException(ErrorCode.INTERNAL, "a thread of the node failed: " + failure, failure);
        }
    }

    /** Stops the threads, then closes what they used. Safe to call again, from any thread. */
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
        LOG.info("node stopped id={}", config.nodeId());
    }

    /**
     * Closes everything, on a thread that nobody interrupts: an interrupted one no longer waits for the node's threads to end, and would take
     * away what they still read.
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
                        : new GrapeException(ErrorCode.IO_FAILURE, "while stopping: " + ex, ex);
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
