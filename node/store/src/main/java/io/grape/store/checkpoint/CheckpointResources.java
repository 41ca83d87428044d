package io.grape.store.checkpoint;

import io.grape.platform.Processors;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads and buffers that a node's groups share for checkpoints and snapshots. Sharing bounds resource use when many
 * groups checkpoint at once, as they do on shutdown.
 *
 * <p>Thread-safe. Close it after the groups.
 */
public final class CheckpointResources implements AutoCloseable {
    /** Maximum number of concurrent checkpoint writes, and separately of verifications. */
    static final int AT_A_TIME = 4;

    private static final long IDLE_S = 5;

    private final SendLimits sending;
    private final BlockBuffers blocks;
    private final ExecutorService writers;
    private final ExecutorService verifiers;

    /**
     * @param sending node-wide limits on sending snapshots
     * @param name prefix for thread names
     */
    public CheckpointResources(SendLimits sending, String name) {
        this.sending = sending;
        this.blocks = new BlockBuffers(sending.streams());
        // Keep these threads alive, because starting one would block the apply thread that submits the task.
        this.writers = Executors.newFixedThreadPool(AT_A_TIME, Processors.unboundThreads(name + "-checkpoints"));
        this.verifiers = threads(AT_A_TIME, name + "-verifier");
    }

    /** Creates a pool whose threads start on demand and exit when idle. */
    static ExecutorService threads(int count, String name) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count, count, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Processors.unboundThreads(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    SendLimits sending() {
        return sending;
    }

    /** Returns the block cache. Pipeline thread only. */
    BlockBuffers blocks() {
        return blocks;
    }

    Executor writers() {
        return writers;
    }

    Executor verifiers() {
        return verifiers;
    }

    /** Shuts the pools down without waiting, since each group has already awaited its own tasks. */
    @Override
    public void close() {
        writers.shutdown();
        verifiers.shutdown();
    }
}
