package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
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
 * Makes captured states of a group durable and prepares snapshots that arrive, one after the other, as if on one thread. Checkpoints are
 * written by threads that all groups share. Those of group 0, and snapshots, have one of the group's own.
 *
 * <p>Methods are for any thread unless they say otherwise. A failure that leaves the disk unknown goes to the owner, who
 * stops the node; a checkpoint that finds no room is given up, and the next one tries again.
 */
final class Checkpointer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);
    private static final long CLOSE_TIMEOUT_S = 60;
    private static final int METADATA_GROUP = 0;

    /** What a stop spends on the check that its checkpoint would have to wait for; without it the next start replays more. */
    private static final long CLOSE_CHECK_NS = TimeUnit.SECONDS.toNanos(10);

    private final CheckpointWriter writer;
    private final Supplier<Set<String>> openStores;
    private final ExecutorService thread;
    private final Executor shared;
    private final Consumer<Throwable> onFailure;
    private final NanoClock clock;
    private final ApplyHold hold = new ApplyHold();
    private final CheckpointCounters counters = new CheckpointCounters();
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile @Nullable Checkpoint newest;
    private volatile @Nullable Checkpoint streamed;
    private volatile boolean requested;
    private volatile long closingNs;
    private volatile boolean closing;

    /** Of the last checkpoint that was written here, not installed. */
    private volatile long writtenIndex;

    /** What was given last; guarded by this. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    /** @param openStores names the directories that must stay, whatever a checkpoint names */
    Checkpointer(
            CheckpointWriter writer,
            Supplier<Set<String>> openStores,
            @Nullable Checkpoint recovered,
            Consumer<Throwable> onFailure,
            NanoClock clock,
            Executor shared,
            String threadName) {
        this.writer = writer;
        this.openStores = openStores;
        this.newest = recovered;
        this.onFailure = onFailure;
        this.clock = clock;
        this.thread = CheckpointResources.threads(1, threadName);
        this.shared = shared;
    }

    ApplyHold hold() {
        return hold;
    }

    CheckpointCounters counters() {
        return counters;
    }

    /** Returns the newest durable checkpoint, or null. */
    @Nullable
    Checkpoint newest() {
        return newest;
    }

    long newestIndex() {
        Checkpoint known = newest;
        return known == null ? 0 : known.index();
    }

    /** Asks for a checkpoint as soon as one can be taken, whether it is due or not. */
    void request() {
        requested = true;
    }

    boolean isRequested() {
        return requested;
    }

    /** Whether a captured state would be taken at once. */
    boolean isIdle() {
        return !busy.get();
    }

    /**
     * Names the checkpoint that followers may still be reading: its directories stay. Those that only the one before it kept go now, and not
     * with another checkpoint, to which a node that refuses writes might never come. Pipeline thread.
     */
    void streams(@Nullable Checkpoint checkpoint) {
        Checkpoint before = streamed;
        streamed = checkpoint;
        if (checkpoint != null
                && checkpoint.index() == writtenIndex
                && !directories(checkpoint).containsAll(directories(before))) {
            run(shared, () -> writer.removeReplaced(checkpoint, this::inUse));
        }
    }

    /** Makes a captured state durable. */
    void submit(StateCapture capture) {
        busy.set(true);
        requested = false;
        run(capture.groupId() == METADATA_GROUP ? thread : shared, () -> {
            try {
                write(capture);
            } finally {
                busy.set(false);
            }
        });
    }

    private void write(StateCapture capture) {
        long begunNs = clock.nanoTime();
        try {
            Checkpoint written = writer.write(
                    capture, newest, () -> closing && clock.nanoTime() - closingNs > CLOSE_CHECK_NS, this::pause);
            if (written != null) {
                writtenIndex = written.index();
                newest = written;
                writer.removeReplaced(written, this::inUse);
                counters.durable(written.index(), clock.nanoTime() - begunNs, written.manifestBytes());
                counters.durableSince(clock.nanoTime());
            }
        } catch (FaultException ex) {
            if (ex.severity() != FaultException.Severity.RETRY) {
                throw ex;
            }
            counters.countFailed();
            LOG.error("checkpoint not written index={} text=\"{}\"", capture.index(), ex.getMessage());
        }
    }

    private Set<String> inUse() {
        Set<String> inUse = new HashSet<>(openStores.get());
        inUse.addAll(directories(streamed));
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

    private void pause(long ns) {
        if (!closing) {
            LockSupport.parkNanos(ns);
        }
    }

    /** An installed snapshot is the newest checkpoint. Pipeline thread. */
    void installed(Checkpoint checkpoint) {
        newest = checkpoint;
        writer.installed();
        counters.countInstalled(checkpoint.index());
        counters.durableSince(clock.nanoTime());
    }

    /** Whether nothing is begun any more, and nobody waits longer than must be. */
    boolean isClosing() {
        return closing;
    }

    /** Runs something after what was given before. */
    void run(Runnable work) {
        run(thread, work);
    }

    private synchronized void run(Executor executor, Runnable work) {
        // Also where no thread could be started for it.
        last = last.thenRunAsync(work, executor).handle((_, failure) -> {
            if (failure != null) {
                onFailure.accept(Objects.requireNonNullElse(failure.getCause(), failure));
            }
            return failure == null;
        });
    }

    /** The node stops: no more pauses, which the groups that are closed before this one would wait for. */
    void hurry() {
        if (!closing) {
            closingNs = clock.nanoTime();
            closing = true;
        }
    }

    private synchronized Future<?> given() {
        return last;
    }

    /** Finishes what was submitted. */
    @Override
    public void close() {
        hurry();
        try {
            given().get(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (TimeoutException ex) {
            LOG.error("the checkpoint under way did not end within {} s", CLOSE_TIMEOUT_S);
        } catch (ExecutionException ex) {
            LOG.error("the failure of a checkpoint could not be reported", ex.getCause());
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        } finally {
            thread.shutdown();
        }
    }
}
