package io.grape.durability.checkpoint;

import io.grape.common.FaultException;
import io.grape.platform.Counters;
import io.grape.store.group.HostedGroups;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a group's checkpoint writes and snapshot preparation serially in the background. Data group checkpoints use a
 * shared pool; metadata checkpoints and snapshots use a dedicated thread.
 *
 * <p>A failure that leaves the disk state unknown is passed to the failure handler, which stops the node. A full disk
 * fails only the current checkpoint. Thread-safe unless noted otherwise.
 */
public final class Checkpointer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);
    private static final long CLOSE_TIMEOUT_S = 60;

    /**
     * Maximum wait for verification on shutdown. After that the final checkpoint is skipped, and the next startup
     * replays more of the log.
     */
    private static final long SHUTDOWN_VERIFY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final CheckpointWriter writer;
    private final Supplier<Set<String>> openStores;
    private final ExecutorService dedicatedExecutor;
    private final Executor sharedExecutor;
    private final Consumer<Throwable> onFailure;
    private final NanoClock clock;
    private final Counters<CheckpointCounter> counters = new Counters<>(CheckpointCounter.class);
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile @Nullable Checkpoint newest;
    private volatile @Nullable Checkpoint streamed;
    private volatile boolean requested;
    private volatile Consumer<FaultException> diskFullListener = _ -> {};
    private volatile long closingSinceNs;
    private volatile boolean closing;

    /** Index of the last locally written checkpoint, excluding installed snapshots. */
    private volatile long writtenIndex;

    /** The most recently submitted task. Guarded by {@code this}. */
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(true);

    /** @param openStores supplies the directories to keep even if no checkpoint references them */
    public Checkpointer(
            CheckpointWriter writer,
            Supplier<Set<String>> openStores,
            @Nullable Checkpoint recovered,
            Consumer<Throwable> onFailure,
            NanoClock clock,
            Executor sharedExecutor,
            String threadName) {
        this.writer = writer;
        this.openStores = openStores;
        this.newest = recovered;
        counters.set(CheckpointCounter.LAST_INDEX, recovered == null ? 0 : recovered.index());
        this.onFailure = onFailure;
        this.clock = clock;
        this.dedicatedExecutor = OnDemandPool.create(1, threadName);
        this.sharedExecutor = sharedExecutor;
    }

    /** Sets the receiver of the error when a checkpoint fails for lack of space. */
    public void setDiskFullListener(Consumer<FaultException> listener) {
        diskFullListener = listener;
    }

    /** Returns the group's counters. */
    public Counters<CheckpointCounter> counters() {
        return counters;
    }

    /** Returns the newest durable checkpoint, or null. */
    public @Nullable Checkpoint newest() {
        return newest;
    }

    /** Returns the index of the newest durable checkpoint, or 0. */
    public long newestIndex() {
        Checkpoint current = newest;
        return current == null ? 0 : current.index();
    }

    /** Requests a checkpoint as soon as possible, regardless of the policy. */
    public void request() {
        requested = true;
    }

    boolean isRequested() {
        return requested;
    }

    /** Returns whether no checkpoint is queued or being written. */
    public boolean isIdle() {
        return !busy.get();
    }

    /**
     * Protects the directories of the checkpoint that followers may read. Directories retained only for the previous
     * one are deleted now, because a node that rejects writes may never checkpoint again. Pipeline thread only.
     */
    public void retainForStreaming(@Nullable Checkpoint checkpoint) {
        Checkpoint previous = streamed;
        streamed = checkpoint;
        if (checkpoint != null
                && checkpoint.index() == writtenIndex
                && !directories(checkpoint).containsAll(directories(previous))) {
            execute(sharedExecutor, () -> writer.removeReplaced(checkpoint, this::directoriesInUse));
        }
    }

    /** Schedules a captured state to be made durable. */
    public void submit(StateCapture capture) {
        submit(capture, () -> {});
    }

    /** Like the other overload, after a task that saves what must not be older than the checkpoint. */
    void submit(StateCapture capture, Runnable first) {
        busy.set(true);
        requested = false;
        execute(capture.groupId() == HostedGroups.METADATA ? dedicatedExecutor : sharedExecutor, () -> {
            try {
                first.run();
                write(capture);
            } finally {
                busy.set(false);
            }
        });
    }

    private void write(StateCapture capture) {
        long startNs = clock.nanoTime();
        try {
            Checkpoint written = writer.write(
                    capture,
                    newest,
                    () -> closing && clock.nanoTime() - closingSinceNs > SHUTDOWN_VERIFY_TIMEOUT_NS,
                    this::pause);
            if (written != null) {
                writtenIndex = written.index();
                newest = written;
                writer.removeReplaced(written, this::directoriesInUse);
                counters.set(CheckpointCounter.LAST_INDEX, written.index());
                counters.set(CheckpointCounter.LAST_DURATION_NS, clock.nanoTime() - startNs);
                counters.increment(CheckpointCounter.COMPLETED);
                counters.set(CheckpointCounter.DURABLE_AT_NS, clock.nanoTime());
            }
        } catch (FaultException ex) {
            if (ex.severity() != FaultException.Severity.RETRY) {
                throw ex;
            }
            counters.increment(CheckpointCounter.FAILED);
            diskFullListener.accept(ex);
            LOG.error("Checkpoint failed: index={} error=\"{}\"", capture.index(), ex.getMessage());
        }
    }

    private Set<String> directoriesInUse() {
        Set<String> inUse = new HashSet<>(openStores.get());
        inUse.addAll(directories(streamed));
        // A queued cleanup may belong to a checkpoint that has since been rewritten at the same index.
        inUse.addAll(directories(newest));
        return inUse;
    }

    private static Set<String> directories(@Nullable Checkpoint checkpoint) {
        Set<String> names = new HashSet<>();
        if (checkpoint != null) {
            for (StoreSection store : checkpoint.manifest().stores()) {
                names.add(store.directoryName());
            }
        }
        return names;
    }

    private void pause(long durationNs) {
        if (!closing) {
            LockSupport.parkNanos(durationNs);
        }
    }

    /** Makes an installed snapshot the latest checkpoint. Pipeline thread only. */
    public void onSnapshotInstalled(Checkpoint checkpoint) {
        newest = checkpoint;
        writer.onSnapshotInstalled();
        counters.set(CheckpointCounter.LAST_INDEX, checkpoint.index());
        counters.increment(CheckpointCounter.INSTALLED);
        counters.set(CheckpointCounter.DURABLE_AT_NS, clock.nanoTime());
    }

    /** Passes the newest checkpoint, if any, to a background task, while no other is being written. */
    public void withNewest(Consumer<Checkpoint> task) {
        execute(sharedExecutor, () -> {
            Checkpoint current = newest;
            if (current != null && !closing) {
                task.accept(current);
            }
        });
    }

    /** Returns whether shutdown has started, so that tasks should stop waiting. */
    public boolean isClosing() {
        return closing;
    }

    /** Runs a task after all previously submitted tasks. */
    public void execute(Runnable task) {
        execute(dedicatedExecutor, task);
    }

    private synchronized void execute(Executor executor, Runnable task) {
        // This also reports a failure to start the executor's thread.
        lastTask = lastTask.thenRunAsync(task, executor).handle((_, failure) -> {
            if (failure != null) {
                onFailure.accept(Objects.requireNonNullElse(failure.getCause(), failure));
            }
            return failure == null;
        });
    }

    /** Disables throttling for shutdown, so that other groups do not wait for this group's pauses. */
    public void beginShutdown() {
        if (!closing) {
            closingSinceNs = clock.nanoTime();
            closing = true;
        }
    }

    private synchronized CompletableFuture<?> lastSubmitted() {
        return lastTask;
    }

    /** Waits for submitted tasks to finish, however long that takes. */
    public void awaitSubmitted() {
        lastSubmitted().join();
    }

    /** Waits for submitted tasks to finish, up to a timeout. */
    @Override
    public void close() {
        beginShutdown();
        try {
            lastSubmitted().get(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (TimeoutException ex) {
            LOG.error("Checkpoint did not finish within {} s of shutdown", CLOSE_TIMEOUT_S);
        } catch (ExecutionException ex) {
            LOG.error("Checkpoint failure handler threw an exception", ex.getCause());
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        } finally {
            dedicatedExecutor.shutdown();
        }
    }
}
