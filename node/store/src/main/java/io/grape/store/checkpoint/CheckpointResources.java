package io.grape.store.checkpoint;

import io.grape.platform.Processors;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads and buffers that the groups of a node share for checkpoints and snapshots. All groups take a checkpoint when the node stops, and
 * a node may have a thousand: what they take must not grow with their number.
 *
 * <p>Any thread. Close it after the groups.
 */
public final class CheckpointResources implements AutoCloseable {
    /** Checkpoints that are written at a time; as many are verified. */
    static final int AT_A_TIME = 4;

    private static final long IDLE_S = 5;

    private final SendLimits sending;
    private final BlockBuffers blocks;
    private final ExecutorService writers;
    private final ExecutorService verifiers;

    /**
     * @param sending what the node spends on sending snapshots
     * @param name    how the names of the threads begin
     */
    public CheckpointResources(SendLimits sending, String name) {
        this.sending = sending;
        this.blocks = new BlockBuffers(sending.streams());
        // These stay: whoever gives work to a pool waits until a new thread runs, and here that is the thread that
        // applies.
        this.writers = Executors.newFixedThreadPool(AT_A_TIME, Processors.unboundThreads(name + "-checkpoints"));
        this.verifiers = threads(AT_A_TIME, name + "-verifier");
    }

    /** Returns threads that begin with their work, and end when they have had none for a while. */
    static ExecutorService threads(int count, String name) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count, count, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Processors.unboundThreads(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    SendLimits sending() {
        return sending;
    }

    /** For the pipeline's thread. */
    BlockBuffers blocks() {
        return blocks;
    }

    Executor writers() {
        return writers;
    }

    Executor verifiers() {
        return verifiers;
    }

    /** Does not wait: each group has waited for its own work. */
    @Override
    public void close() {
        writers.shutdown();
        verifiers.shutdown();
    }
}
