package io.grape.store.capacity;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Estimates the size of the writes that a leader has admitted and that the free disk space does not reflect yet.
 *
 * <p>A write has no log index when it is admitted. It is assumed to be in the log one interval later, and stops
 * counting when the log has been applied that far. Thread-safe, except that one thread calls {@link #settle}.
 */
public final class PendingWrites {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    // Running totals, each of which trails the one before it.
    private final AtomicLong admittedBytes = new AtomicLong();
    private long queuedBytes;
    private long loggedBytes;
    private volatile long settledBytes;

    private long loggedIndex;
    private long lastInterval;

    /** Counts a write that has been admitted. */
    @HotPath
    public void add(long bytes) {
        admittedBytes.addAndGet(bytes);
    }

    /** Returns the size of the writes that may not have been applied yet. */
    @HotPath
    public long bytes() {
        long settled = settledBytes;
        return admittedBytes.get() - settled;
    }

    /** Stops counting the writes that have been applied. Call frequently. */
    @HotPath
    public void settle(long appliedIndex, long lastIndex, long nowNs) {
        long interval = nowNs / INTERVAL_NS;
        // A new leader may have truncated the log.
        if (interval != lastInterval && appliedIndex >= Math.min(loggedIndex, lastIndex)) {
            lastInterval = interval;
            settledBytes = loggedBytes;
            loggedBytes = queuedBytes;
            loggedIndex = lastIndex;
            queuedBytes = admittedBytes.get();
        }
    }
}
