package io.grape.raft.journal.segment;

import io.grape.codecs.FaultException;
import io.grape.codecs.FaultException.Severity;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.FileOps;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one free segment ready, so that rolling does not wait for 64 MiB of zeros, and takes back those that no log needs.
 *
 * <p>Zeros are really written and forced: a full disk is an error here, never a SIGBUS or a slow force later. They go to disk in pieces
 * with pauses, since 64 MiB at once hold up every force of the log for as long as they take; the faster the log fills its segment, the
 * shorter the pauses. One background
 * thread prepares; {@link #take} is the pipeline thread's, and waits only when the thread is behind. While the disk is full
 * the thread tries again twice a second and at every take, so that free space needs no hand.
 *
 * <p>A segment that is used again needs no zeros, which halves what the journal writes. A checkpoint frees as many at once as the log will fill
 * until the next one ends, so all are kept while the volume has plenty of room; what lay idle for a whole period is removed, but for four.
 */
public final class SegmentPool implements AutoCloseable {
    /** Free segments that stay, needed or not. */
    private static final int ALWAYS_KEPT = 4;

    private static final long RETRY_NS = 500_000_000L;

    /** Between two pieces of zeros, while the log is far from needing them. */
    private static final long PAUSE_NS = 20_000_000L;

    private final Settings settings;
    private final SegmentMaker maker;
    private final IntSupplier logOffset;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<Segment> ready = new ArrayDeque<>();
    private final ArrayDeque<Segment> used = new ArrayDeque<>();
    private final ArrayDeque<Segment> retired = new ArrayDeque<>();
    private @Nullable FaultException failure;
    private boolean closed;
    private boolean threadless;
    private boolean awaited;
    private long periodNs;
    private long restOfPeriodNs;
    private int leastFreeOfPeriod;
    private int surplus;
    private @Nullable Thread worker;
    private volatile Supply supply = Supply.PREPARING;

    /** Whether a roll would find a segment. */
    public enum Supply {
        /** A free segment is ready. */
        READY,
        /** One is being made. */
        PREPARING,
        /** The disk has no room for one; this is tried again and again. */
        DISK_FULL,
        /** The disk failed: there will be no segment any more. */
        FAILED
    }

    /**
     * What the pool must know.
     *
     * @param directory    where segments lie
     * @param segmentBytes bytes of each
     * @param nodeId       owner
     * @param pipelineId   owner within the node
     * @param minFreeBytes bytes that must remain free on the volume after a segment is made
     * @param mapWritable  whether segments are mapped for writing
     */
    public record Settings(
            Path directory, int segmentBytes, int nodeId, int pipelineId, long minFreeBytes, boolean mapWritable) {}

    /**
     * @param settings       where and how large
     * @param files          the file system
     * @param nextFileNumber number for the next new file's name
     * @param logOffset      how far the log has filled its present segment, bytes; asked by the background thread
     */
    public SegmentPool(Settings settings, FileOps files, int nextFileNumber, IntSupplier logOffset) {
        this.settings = settings;
        this.logOffset = logOffset;
        this.maker = new SegmentMaker(settings, files, nextFileNumber, this::pause);
    }

    /**
     * Starts the background thread.
     *
     * @param period for which a free segment must not have been needed before it is removed
     */
    public void start(ThreadFactory threads, Duration period) {
        periodNs = period.toNanos();
        restOfPeriodNs = periodNs;
        Thread thread = threads.newThread(this::prepareUntilClosed);
        worker = thread;
        thread.start();
    }

    /** Prepares segments from now on within {@link #take}, on its caller's thread: nothing runs in the background, and no more than four are kept. */
    public void startThreadless() {
        threadless = true;
        prepareWhatIsDue();
    }

    /**
     * Adds a free file that an earlier process left. It is filled with zeros again: it may hold batches of a generation that a
     * power cut took back, and that generation's salt is used once more.
     */
    public void addUsed(Segment segment) {
        add(used, segment);
    }

    /**
     * Frees a segment of an earlier process whose batches were cut: its header says so, durably, before this returns. Only
     * before {@link #start}.
     */
    public void addCut(Segment segment) throws IOException {
        maker.markFree(segment);
        addUsed(segment);
    }

    /**
     * Takes back a segment that no log needs, to use it again. Its header says that it is free, durably, before it is ready;
     * segments are freed in the order in which they came, so that a crash leaves no gap among those that remain.
     */
    public void recycle(Segment segment) {
        add(retired, segment);
    }

    /** Returns whether a roll would find a segment. Any thread; takes no lock. */
    public Supply supply() {
        return supply;
    }

    /** Returns the number of free segments that are ready. */
    public int readyCount() {
        lock.lock();
        try {
            return ready.size();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns a free segment, waiting for the background thread if none is ready.
     *
     * @throws FaultException with severity RETRY when the disk has no room for it, FAIL_NODE when it failed
     */
    public Segment take() {
        lock.lock();
        try {
            if (supply == Supply.DISK_FULL) {
                // That may be long ago: the thread tries again before anyone is refused.
                failure = null;
                changed.signalAll();
            }
            if (threadless) {
                prepareWhatIsDue();
            }
            while (ready.isEmpty() || supply == Supply.FAILED) {
                FaultException told = failure;
                if (told != null) {
                    throw new FaultException(told.severity(), told.code(), String.valueOf(told.getMessage()), told);
                }
                if (closed) {
                    throw new IllegalStateException("the journal is closed");
                }
                awaited = true;
                changed.signalAll();
                changed.awaitUninterruptibly();
            }
            awaited = false;
            Segment segment = ready.remove();
            leastFreeOfPeriod = Math.min(leastFreeOfPeriod, freeCount());
            supply = ready.isEmpty() ? Supply.PREPARING : Supply.READY;
            changed.signalAll();
            return segment;
        } finally {
            lock.unlock();
        }
    }

    /** Stops the thread and closes the segments that it holds. */
    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        Thread thread = worker;
        if (thread != null) {
            joinUninterruptibly(thread);
        }
        ready.addAll(used);
        ready.addAll(retired);
        used.clear();
        retired.clear();
        while (!ready.isEmpty()) {
            ready.remove().close();
        }
    }

    private static void joinUninterruptibly(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void prepareUntilClosed() {
        try {
            while (awaitNeed()) {
                prepareOneOrTell();
            }
        } catch (RuntimeException | Error e) {
            // Whoever needs a segment would wait for ever if this thread only ended.
            publish(new FaultException(
                    Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "the thread that prepares journal segments in " + settings.directory() + " failed: " + e,
                    e));
        }
    }

    /** Without a thread that would: tries again what the disk had no room for. */
    public void tryAgainIfThreadless() {
        if (threadless && supply == Supply.DISK_FULL) {
            failure = null;
            prepareWhatIsDue();
        }
    }

    private void prepareWhatIsDue() {
        while (!isIdle() && !closed && supply != Supply.FAILED) {
            prepareOneOrTell();
        }
    }

    private void prepareOneOrTell() {
        FaultException fault = null;
        try {
            prepareOne();
        } catch (FaultException e) {
            fault = e;
        } catch (IOException e) {
            fault = faultOf(e);
        }
        publish(fault);
    }

    private void publish(@Nullable FaultException fault) {
        lock.lock();
        try {
            failure = fault;
            if (fault != null && fault.severity() != Severity.RETRY) {
                supply = Supply.FAILED;
            } else if (!ready.isEmpty()) {
                supply = Supply.READY;
            } else {
                supply = fault != null ? Supply.DISK_FULL : Supply.PREPARING;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Frees the oldest retired segment, or removes one that nobody needs, or clears a file that was left, or makes one. */
    private void prepareOne() throws IOException {
        Segment old = poll(retired);
        if (old != null) {
            maker.markFree(old);
            int kept = readyCount();
            if (kept < ALWAYS_KEPT || (!threadless && maker.mayKeep(kept + 1))) {
                add(ready, old);
            } else {
                maker.remove(old);
            }
            return;
        }
        if (readyCount() > 0) {
            old = pollSurplus();
            if (old != null) {
                maker.remove(old);
            }
            return;
        }
        old = poll(used);
        if (old == null) {
            add(ready, maker.make());
        } else {
            maker.clear(old.file(), SegmentDescriptor.HEADER_LENGTH);
            add(ready, old);
        }
    }

    /** Leaves the disk to the log, unless that is about to need the segment: it shall be ready when the present one is half full. */
    private void pause(int filledBytes) {
        long remainingNs = threadless ? 0 : PAUSE_NS;
        lock.lock();
        try {
            while (remainingNs > 0 && !closed && !awaited && filledBytes > 2L * logOffset.getAsInt()) {
                remainingNs = changed.awaitNanos(remainingNs);
            }
        } catch (InterruptedException e) {
            // Nobody has a reason to interrupt this thread, and a pause is nothing to insist on.
            return;
        } finally {
            lock.unlock();
        }
    }

    private FaultException faultOf(IOException e) {
        boolean full = false;
        try {
            full = maker.isDiskFull();
        } catch (IOException unknown) {
            e.addSuppressed(unknown);
        }
        return new FaultException(
                full ? Severity.RETRY : Severity.FAIL_NODE,
                full ? ErrorCode.STORAGE_FULL : ErrorCode.IO_FAILURE,
                "a journal segment could not be prepared in " + settings.directory() + ": " + e.getMessage(),
                e);
    }

    private void add(ArrayDeque<Segment> queue, Segment segment) {
        lock.lock();
        try {
            queue.add(segment);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Segment poll(ArrayDeque<Segment> queue) {
        lock.lock();
        try {
            return queue.poll();
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Segment pollSurplus() {
        lock.lock();
        try {
            if (!hasSurplus()) {
                return null;
            }
            surplus--;
            leastFreeOfPeriod--;
            return (used.isEmpty() ? ready : used).remove();
        } finally {
            lock.unlock();
        }
    }

    /** Waits until there is something to do, or until it is time to try again; false when the pool is over. */
    private boolean awaitNeed() {
        long remainingNs = RETRY_NS;
        lock.lock();
        try {
            while (isIdle() && remainingNs > 0) {
                if (failure != null) {
                    remainingNs = changed.awaitNanos(remainingNs);
                } else if (freeCount() > ALWAYS_KEPT) {
                    restOfPeriodNs = changed.awaitNanos(restOfPeriodNs);
                    endPeriodIfOver();
                } else {
                    changed.awaitUninterruptibly();
                }
            }
            return !closed && supply != Supply.FAILED;
        } catch (InterruptedException e) {
            // Nobody has a reason to interrupt this thread: closing wakes it.
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void endPeriodIfOver() {
        if (restOfPeriodNs <= 0) {
            surplus = leastFreeOfPeriod - ALWAYS_KEPT;
            leastFreeOfPeriod = freeCount();
            restOfPeriodNs = periodNs;
        }
    }

    private int freeCount() {
        return ready.size() + used.size();
    }

    private boolean hasSurplus() {
        return surplus > 0 && freeCount() > ALWAYS_KEPT;
    }

    private boolean isIdle() {
        return !closed
                && supply != Supply.FAILED
                && retired.isEmpty()
                && !hasSurplus()
                && (!ready.isEmpty() || failure != null);
    }
}
