package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.OnDemandPool;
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
public final class SnapshotWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWorker.class);

    private static final long CLOSE_TIMEOUT_S = 30;

    private final ExecutorService executor;
    private final Consumer<Throwable> onFailure;

    /** @param onFailure receives task failures and stops the node */
    public SnapshotWorker(String threadName, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.executor = OnDemandPool.create(1, threadName);
    }

    /** Runs a task after all previously submitted tasks. */
    public void execute(Runnable task) {
        executor.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException | Error ex) {
                onFailure.accept(ex);
            }
        });
    }

    /** Blocks until all submitted tasks finish, which may involve disk I/O. */
    public void awaitSubmitted() {
        CompletableFuture.runAsync(() -> {}, executor).join();
    }

    /** Waits for submitted tasks, up to a timeout. No more may be submitted. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.error("Snapshot block I/O did not finish within {} s of shutdown", CLOSE_TIMEOUT_S);
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
