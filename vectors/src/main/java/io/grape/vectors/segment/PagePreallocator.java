package io.grape.vectors.segment;

import io.grape.platform.Writeback;
import io.grape.vectors.model.VectorsException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Zero-fills the next page of a file in the background. Allocating and clearing 2 MiB takes milliseconds, which would
 * otherwise stall the writer. The task also starts the {@link Writeback} of the pages that the writer has left.
 *
 * <p>Preallocation is best effort. When the writer needs more space it calls {@link #awaitOrCancel}, which waits for
 * a running task or cancels one that has not started, so zeros never overwrite data. {@link #run} executes on the
 * executor; all other methods are called by the writer thread.
 */
final class PagePreallocator implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(PagePreallocator.class);

    private final MappedFile file;
    private final Executor executor;
    private volatile boolean pending;
    private long from;
    private long to;
    private long filledTo;
    /** Where the next writeback starts, or 0 before the first request. */
    private long writtenBackTo;

    /**
     * Creates a preallocator.
     *
     * @param executor runs the background task; it may delay or drop it
     */
    PagePreallocator(MappedFile file, Executor executor) {
        this.file = file;
        this.executor = executor;
    }

    /**
     * Requests that a range be zero-filled, unless it is empty. The writer must not access the range until it has
     * called {@link #awaitOrCancel}.
     */
    void request(long start, long end) {
        if (start >= end) {
            return;
        }
        synchronized (this) {
            writtenBackTo = writtenBackTo == 0 ? start : writtenBackTo;
            from = start;
            to = end;
            pending = true;
        }
        executor.execute(this);
    }

    /** Starts the writeback of the last pages, which no request follows, when the writer moves to another file. */
    void finish() {
        long start;
        long end;
        synchronized (this) {
            start = writtenBackTo;
            end = to;
        }
        if (start < end) {
            executor.execute(() -> Writeback.start(file.path(), start, end - start));
        }
    }

    /** Returns whether a task is queued or running, in which case a channel write could block on the inode lock. */
    boolean isPending() {
        return pending;
    }

    /**
     * Waits for a running task or cancels a queued one. Returns the end offset of the last preallocated page, or 0 if
     * there is none.
     */
    synchronized long awaitOrCancel() {
        pending = false;
        return filledTo;
    }

    @Override
    public void run() {
        fill();
        writeBehind();
    }

    private void writeBehind() {
        long start;
        long end;
        synchronized (this) {
            start = writtenBackTo;
            // The writer is still filling the page before the requested one.
            end = (from - MappedFile.HUGE_PAGE_BYTES) & -MappedFile.HUGE_PAGE_BYTES;
            writtenBackTo = Math.max(start, end);
        }
        if (start < end) {
            Writeback.start(file.path(), start, end - start);
        }
    }

    private synchronized void fill() {
        if (!pending) {
            return;
        }
        try {
            file.zeroFillConcurrently(from, to);
            filledTo = to;
        } catch (VectorsException e) {
            LOGGER.debug("Page preallocation failed, the writer will retry: reason=\"{}\"", e.getMessage());
        } finally {
            pending = false;
        }
    }
}
