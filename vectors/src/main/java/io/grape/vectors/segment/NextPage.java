package io.grape.vectors.segment;

import io.grape.vectors.model.VectorsException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the page that a file's writer needs next filled with zeros by another thread. The system takes milliseconds to find and clear 2 MiB, and
 * every entry behind the one that needs them would wait as long.
 *
 * <p>Nothing depends on the helper: what it has not begun when the writer {@link #take takes} the page is left to the writer, and no zero is
 * written after that. The writer takes the lock only when it needs more zeros, and waits for a helper that is at work. Threads: the file's writer, and the helper in {@link #run}.
 */
final class NextPage implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(NextPage.class);

    private final MappedFile file;
    private final Executor helper;
    private volatile boolean isWanted;
    private long from;
    private long to;
    private long filledTo;

    /** @param helper may be late, or never come */
    NextPage(MappedFile file, Executor helper) {
        this.file = file;
        this.helper = helper;
    }

    /** Asks for {@code [begin, end)}, unless that is empty. The writer leaves it alone until it has taken it. */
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

    /** Returns whether a helper is at work, or may begin. The system lets one thread at a time write to a file, so a write would wait for it. */
    boolean isPending() {
        return isWanted;
    }

    /** Waits for a helper that is at work, and turns away one that is not; returns where the last page that a helper filled ends, or 0. */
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
            LOGGER.debug("left to the writer, who is told if it fails again: {}", e.getMessage());
        } finally {
            isWanted = false;
        }
    }
}
