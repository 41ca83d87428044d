package io.grape.durability;

import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.OnDemandPool;
import io.grape.platform.JoinableTask;
import io.grape.vectors.id.IdMap;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the startup work that the first searches do not need, in order, on a background thread. That thread opens or rebuilds the
 * id maps of existing stores. It then loads the id map's remaining classes, so that the first write does not stall
 * the apply thread. This takes seconds, so stores opened later (by snapshot installation or compaction) load their id maps on a
 * separate thread. Thread-safe.
 */
final class StoreStartup {
    /** Keeps the work from competing with the first requests after a restart. */
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int CLOSE_TIMEOUT_SECONDS = 30;
    private static final Logger LOG = LoggerFactory.getLogger(StoreStartup.class);

    private final Path directory;
    private final ExecutorService startupThread = OnDemandPool.create(1, "grape-background");
    private final ExecutorService laterIdMaps = OnDemandPool.create(1, "grape-id-maps");
    private final JoinableTask<Boolean> classLoading = new JoinableTask<>(() -> {
        IdMap.loadClasses();
        return true;
    });
    private volatile boolean hasOpenedStore;
    private volatile boolean isStarted;
    private volatile boolean isCancelled;

    /** @param directory the stores' root, for messages */
    StoreStartup(Path directory) {
        this.directory = directory;
    }

    /** Returns the executor that loads the id map of an existing store, which the caller is opening. */
    Executor executorForIdMap() {
        if (!hasOpenedStore && !isStarted) {
            startupThread.execute(() -> LockSupport.parkNanos(DELAY_NS));
        }
        hasOpenedStore = true;
        return isStarted ? laterIdMaps : startupThread;
    }

    /** Queues the remaining work behind the id maps of the stores that have been opened. */
    void start(Runnable resumeIndexing, Runnable finalTask) {
        isStarted = true;
        startupThread.execute(unlessCancelled(classLoading));
        startupThread.execute(resumeIndexing);
        startupThread.execute(unlessCancelled(finalTask));
    }

    /** Waits until a new store can create its id map. */
    void awaitClasses() {
        try {
            classLoading.join();
        } catch (CompletionException ex) {
            throw CheckpointDirectory.ioFailure(
                    "cannot create a store in " + directory, Objects.requireNonNull(ex.getCause()));
        }
    }

    /** Skips the class loading and the final task, unless they have begun. */
    void cancel() {
        isCancelled = true;
    }

    /** Ends both threads, and waits for the work that they have queued. */
    void awaitTermination() {
        shutdownAndAwait(startupThread);
        shutdownAndAwait(laterIdMaps);
    }

    private Runnable unlessCancelled(Runnable task) {
        return () -> {
            if (!isCancelled) {
                task.run();
            }
        };
    }

    private void shutdownAndAwait(ExecutorService executor) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn(
                        "Background store tasks still running after {} s: directory={}",
                        CLOSE_TIMEOUT_SECONDS,
                        directory);
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
