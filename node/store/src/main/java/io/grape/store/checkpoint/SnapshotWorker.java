package io.grape.store.checkpoint;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads, verifies and writes a group's snapshot blocks on a background thread, so that the pipeline thread never
 * blocks on them. The thread exits when idle. Thread-safe.
 */
final class SnapshotWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWorker.class);

    private static final long CLOSE_TIMEOUT_S = 30;

    private final ExecutorService thread;
    private final Consumer<Throwable> onFailure;

    /** @param onFailure receives task failures and stops the node */
    SnapshotWorker(String threadName, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.thread = CheckpointResources.threads(1, threadName);
    }

    /** Runs a task after all previously submitted tasks. */
    void run(Runnable work) {
        thread.execute(() -> {
            try {
                work.run();
            } catch (RuntimeException | Error ex) {
                onFailure.accept(ex);
            }
        });
    }

    /** Blocks until all submitted tasks finish, which may involve disk I/O. */
    void awaitGiven() {
        CompletableFuture.runAsync(() -> {}, thread).join();
    }

    /** Waits for submitted tasks, up to a timeout. No more may be submitted. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.error("Snapshot block I/O did not finish within {} s of shutdown", CLOSE_TIMEOUT_S);
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
