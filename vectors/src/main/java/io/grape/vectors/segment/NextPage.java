package io.grape.vectors.segment;

import io.grape.vectors.model.VectorsException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Zero-fills the next page of a file in the background. Allocating and clearing 2 MiB takes milliseconds, which would
 * otherwise stall the writer.
 *
 * <p>Preallocation is best effort. When the writer needs more space it calls {@link #take}, which waits for a running
 * task or cancels one that has not started, so zeros never overwrite data. {@link #run} executes on the executor; all
 * other methods are called by the writer thread.
 */
final class NextPage implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(NextPage.class);

    private final MappedFile file;
    private final Executor helper;
    private volatile boolean isWanted;
    private long from;
    private long to;
    private long filledTo;

    /**
     * Creates a preallocator.
     *
     * @param helper runs the background task; it may delay or drop it
     */
    NextPage(MappedFile file, Executor helper) {
        this.file = file;
        this.helper = helper;
    }

    /**
     * Requests that a range be zero-filled, unless it is empty. The writer must not access the range until it has
     * called {@link #take}.
     */
    void want(long begin, long end) {
        if (begin >= end) {
            return;
        }
        synchronized (this) {
            from = begin;
            to = end;
            isWanted = true;
        }
        helper.execute(this);
    }

    /** Returns whether a task is queued or running, in which case a channel write could block on the inode lock. */
    boolean isPending() {
        return isWanted;
    }

    /**
     * Waits for a running task or cancels a queued one. Returns the end offset of the last preallocated page, or 0 if
     * there is none.
     */
    synchronized long take() {
        isWanted = false;
        return filledTo;
    }

    @Override
    public synchronized void run() {
        if (!isWanted) {
            return;
        }
        try {
            file.zeroFillBeside(from, to);
            filledTo = to;
        } catch (VectorsException e) {
            LOGGER.debug("Page preallocation failed, the writer will retry: reason=\"{}\"", e.getMessage());
        } finally {
            isWanted = false;
        }
    }
}
