package io.grape.store.checkpoint;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that reads, checks and writes the blocks of a group's snapshots, so that the pipeline's never waits for a disk.
 * It ends when it has had nothing to do for a while. Any thread may give it work.
 */
final class SnapshotWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWorker.class);

    private static final long CLOSE_TIMEOUT_S = 30;

    private final ExecutorService thread;
    private final Consumer<Throwable> onFailure;

    /**
     * @param onFailure stops the node
     */
    SnapshotWorker(String threadName, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.thread = CheckpointResources.threads(1, threadName);
    }

    /** Does something after what was given before. */
    void run(Runnable work) {
        thread.execute(() -> {
            try {
                work.run();
            } catch (RuntimeException | Error ex) {
                onFailure.accept(ex);
            }
        });
    }

    /** Waits until what was given before is done. Not for a thread that must not wait for a disk. */
    void awaitGiven() {
        CompletableFuture.runAsync(() -> {}, thread).join();
    }

    /** Finishes what was given. Nobody gives more. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.error("the blocks of a snapshot under way did not end within {} s", CLOSE_TIMEOUT_S);
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
