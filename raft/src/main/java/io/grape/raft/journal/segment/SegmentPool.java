package io.grape.raft.journal.segment;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.common.FaultException.Severity;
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
 * Keeps a preallocated segment ready so that a roll does not wait for zero-filling, and recycles segments that are no
 * longer needed.
 *
 * <p>Zeros are physically written and synced, so a full disk fails here instead of causing a SIGBUS or a slow sync
 * later. Zero-filling is throttled because one large write would stall the journal's syncs; the throttle relaxes as
 * the current segment fills. While the disk is full, preallocation is retried twice per second and on every
 * {@link #take}.
 *
 * <p>A recycled segment needs no zero-filling, which halves the journal's write volume. A checkpoint frees about as
 * many segments as the journal fills before the next one, so all are retained while the volume has ample space.
 * Segments that stay idle for a whole retention period are deleted, down to one.
 *
 * <p>One background thread prepares segments. The pipeline thread calls {@link #take}, which blocks only if none is
 * ready.
 */
public final class SegmentPool implements AutoCloseable {
    /** Number of free segments that are retained even when idle. */
    private static final int MIN_RETAINED_SEGMENTS = 1;

    /** Number of freed segments that are kept for reuse even if the volume is short of space. */
    private static final int MIN_RECYCLED_SEGMENTS = 4;

    private static final long RETRY_NS = 500_000_000L;

    /** Delay between zero-fill chunks while the segment is not urgently needed. */
    private static final long PAUSE_NS = 20_000_000L;

    private final Settings settings;
    private final SegmentAllocator allocator;
    private final IntSupplier logOffset;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<Segment> ready = new ArrayDeque<>();
    private final ArrayDeque<Segment> leftover = new ArrayDeque<>();
    private final ArrayDeque<Segment> retired = new ArrayDeque<>();
    private @Nullable FaultException failure;
    private boolean closed;
    private boolean threadless;
    private boolean writerWaiting;
    private long retentionNs;
    private long remainingRetentionNs;
    private int minFreeInPeriod;
    private int surplus;
    private boolean isReleasing;

    /** The last sequence whose contents must not stay in a free segment. Until an erasure, it is below that of any segment. */
    private long eraseThrough = Long.MIN_VALUE;

    /** Segments that have left the queues for the current step, or for one that failed. */
    private int unfinished;

    private boolean hasStepSegment;
    private @Nullable Thread worker;
    private volatile Availability availability = Availability.PREPARING;

    /** Whether a segment is available for the next roll. */
    public enum Availability {
        /** A free segment is ready. */
        READY,
        /** A segment is being prepared. */
        PREPARING,
        /** The disk has no space for a segment. Preallocation is retried periodically. */
        DISK_FULL,
        /** The disk failed. No more segments will be provided. */
        FAILED
    }

    /**
     * Pool settings.
     *
     * @param directory segment directory
     * @param segmentBytes size of each segment
     * @param nodeId owning node
     * @param pipelineId owning pipeline
     * @param minFreeBytes free space that must remain on the volume after a segment is created
     * @param mapWritable whether segments are mapped for writing
     */
    public record Settings(
            Path directory, int segmentBytes, int nodeId, int pipelineId, long minFreeBytes, boolean mapWritable) {}

    /**
     * @param settings segment location and size
     * @param files the file system
     * @param nextFileNumber number to use in the name of the next new file
     * @param logOffset supplies the write offset in the current segment; called on the background thread
     */
    public SegmentPool(Settings settings, FileOps files, int nextFileNumber, IntSupplier logOffset) {
        this.settings = settings;
        this.logOffset = logOffset;
        this.allocator = new SegmentAllocator(settings, files, nextFileNumber, this::throttle);
    }

    /**
     * Starts the background thread.
     *
     * @param retention how long a surplus segment must be idle before it is deleted
     */
    public void start(ThreadFactory threads, Duration retention) {
        retentionNs = retention.toNanos();
        remainingRetentionNs = retentionNs;
        Thread thread = threads.newThread(this::prepareUntilClosed);
        worker = thread;
        thread.start();
    }

    /**
     * Starts the pool without a background thread. Segments are prepared inside {@link #take}, and at most four are
     * retained.
     */
    public void startThreadless() {
        threadless = true;
        preparePending();
    }

    /**
     * Adds a free segment left by an earlier process. It is zero-filled again, because it may contain batches from a
     * sequence that was rolled back by power loss and whose salt will be reused.
     */
    public void addLeftover(Segment segment) {
        add(leftover, segment);
    }

    /**
     * Durably marks a segment discarded by recovery as free, and adds it to the pool. Must be called before
     * {@link #start}.
     */
    public void addTruncated(Segment segment) throws IOException {
        if (allocator.freeOrDelete(segment)) {
            addLeftover(segment);
        }
    }

    /**
     * Returns an obsolete segment to the pool. It is durably marked free before reuse. Segments are freed in the
     * order they were returned, so a crash cannot leave a gap in the remaining sequence.
     */
    public void recycle(Segment segment) {
        add(retired, segment);
    }

    /** Deletes surplus segments without waiting for the retention period, until the next {@link #take}. Thread-safe. */
    public void releaseFreeSegments() {
        lock.lock();
        try {
            isReleasing = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Zero-fills or deletes every free segment, and those up to a sequence once they are recycled. {@link #take} returns
     * none of their contents from now on.
     */
    public void erase(long throughSequence) {
        lock.lock();
        try {
            eraseThrough = throughSequence;
            leftover.addAll(ready);
            ready.clear();
            if (availability == Availability.READY) {
                availability = Availability.PREPARING;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether {@link #erase} has dealt with every segment that was recycled so far. */
    public boolean isErased() {
        lock.lock();
        try {
            return retired.isEmpty() && leftover.isEmpty() && unfinished == 0;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether a segment is available for the next roll. Thread-safe and lock-free. */
    public Availability availability() {
        return availability;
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
     * @throws FaultException with severity RETRY if the disk is full, or FAIL_NODE if it has failed
     */
    public Segment take() {
        lock.lock();
        try {
            if (availability == Availability.DISK_FULL) {
                // The failure may be stale, so retry before rejecting the caller.
                failure = null;
                changed.signalAll();
            }
            if (threadless) {
                preparePending();
            }
            while (ready.isEmpty() || availability == Availability.FAILED) {
                FaultException cause = failure;
                if (cause != null) {
                    throw new FaultException(cause.severity(), cause.code(), String.valueOf(cause.getMessage()), cause);
                }
                if (closed) {
                    throw new IllegalStateException("the journal is closed");
                }
                writerWaiting = true;
                changed.signalAll();
                changed.awaitUninterruptibly();
            }
            writerWaiting = false;
            isReleasing = false;
            Segment segment = ready.remove();
            minFreeInPeriod = Math.min(minFreeInPeriod, freeCount());
            availability = ready.isEmpty() ? Availability.PREPARING : Availability.READY;
            changed.signalAll();
            return segment;
        } finally {
            lock.unlock();
        }
    }

    /** Stops the background thread and closes all pooled segments. */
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
        ready.addAll(leftover);
        ready.addAll(retired);
        leftover.clear();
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
            while (awaitWork()) {
                prepareOneAndPublish();
            }
        } catch (RuntimeException | Error e) {
            // Publish the failure; otherwise take() would block forever.
            publish(FaultException.io(
                    "the thread that prepares journal segments in " + settings.directory() + " failed: " + e, e));
        }
    }

    /** Retries preallocation after a disk-full failure if there is no background thread to do so. */
    public void retryIfThreadless() {
        if (threadless && availability == Availability.DISK_FULL) {
            failure = null;
            preparePending();
        }
    }

    private void preparePending() {
        while (!isIdle() && !closed && availability != Availability.FAILED) {
            prepareOneAndPublish();
        }
    }

    private void prepareOneAndPublish() {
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
            if (hasStepSegment && fault == null) {
                unfinished--;
            }
            hasStepSegment = false;
            if (fault != null && fault.severity() != Severity.RETRY) {
                availability = Availability.FAILED;
            } else if (!ready.isEmpty()) {
                availability = Availability.READY;
            } else {
                availability = fault != null ? Availability.DISK_FULL : Availability.PREPARING;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Performs one step: frees the oldest retired segment, deletes a surplus one, zero-fills a leftover one, or
     * creates a new one.
     */
    private void prepareOne() throws IOException {
        Segment segment = poll(retired);
        if (segment != null) {
            long sequence = segment.sequence();
            if (!allocator.freeOrDelete(segment)) {
                return;
            }
            int retained = readyCount();
            if (retained < MIN_RECYCLED_SEGMENTS || (!threadless && allocator.mayRetain(retained + 1))) {
                addFreed(segment, sequence);
            } else {
                allocator.remove(segment);
            }
            return;
        }
        if (readyCount() > 0) {
            segment = pollSurplus();
            if (segment != null) {
                allocator.remove(segment);
            }
            return;
        }
        segment = poll(leftover);
        if (segment == null) {
            add(ready, allocator.create());
        } else {
            allocator.zeroFill(segment.file(), SegmentDescriptor.HEADER_LENGTH);
            add(ready, segment);
        }
    }

    /**
     * Pauses zero-filling to leave disk bandwidth to the journal. Skips the pause as needed to finish by the time the
     * current segment is half full.
     */
    private void throttle(int filledBytes) {
        long remainingNs = threadless ? 0 : PAUSE_NS;
        lock.lock();
        try {
            while (remainingNs > 0 && !closed && !writerWaiting && filledBytes > 2L * logOffset.getAsInt()) {
                remainingNs = changed.awaitNanos(remainingNs);
            }
        } catch (InterruptedException e) {
            // Interrupts are not expected on this thread, and ending the pause early is harmless.
            return;
        } finally {
            lock.unlock();
        }
    }

    private FaultException faultOf(IOException e) {
        boolean full = false;
        try {
            full = allocator.isDiskFull();
        } catch (IOException suppressed) {
            e.addSuppressed(suppressed);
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

    private void addFreed(Segment segment, long formerSequence) {
        lock.lock();
        try {
            add(formerSequence <= eraseThrough ? leftover : ready, segment);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Segment poll(ArrayDeque<Segment> queue) {
        lock.lock();
        try {
            Segment segment = queue.poll();
            if (segment != null) {
                hasStepSegment = true;
                unfinished++;
            }
            return segment;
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
            minFreeInPeriod--;
            return poll(leftover.isEmpty() ? ready : leftover);
        } finally {
            lock.unlock();
        }
    }

    /** Waits until there is work or a retry is due. Returns false once the pool is closed or has failed. */
    private boolean awaitWork() {
        long remainingNs = RETRY_NS;
        lock.lock();
        try {
            while (isIdle() && remainingNs > 0) {
                if (failure != null) {
                    remainingNs = changed.awaitNanos(remainingNs);
                } else if (freeCount() > MIN_RETAINED_SEGMENTS) {
                    remainingRetentionNs = changed.awaitNanos(remainingRetentionNs);
                    endPeriodIfElapsed();
                } else {
                    changed.awaitUninterruptibly();
                }
            }
            return !closed && availability != Availability.FAILED;
        } catch (InterruptedException e) {
            // Interrupts are not used for shutdown; close() signals the condition instead.
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void endPeriodIfElapsed() {
        if (remainingRetentionNs <= 0) {
            surplus = minFreeInPeriod - MIN_RETAINED_SEGMENTS;
            minFreeInPeriod = freeCount();
            remainingRetentionNs = retentionNs;
        }
    }

    private int freeCount() {
        return ready.size() + leftover.size();
    }

    private boolean hasSurplus() {
        boolean isErasing = eraseThrough >= 0 && !leftover.isEmpty();
        return (isReleasing || isErasing || surplus > 0) && freeCount() > MIN_RETAINED_SEGMENTS;
    }

    private boolean isIdle() {
        return !closed
                && availability != Availability.FAILED
                && retired.isEmpty()
                && !hasSurplus()
                && (!ready.isEmpty() || failure != null);
    }
}
