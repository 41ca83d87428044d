package io.grape.raft.journal;

/**
 * Journal statistics since it was opened. Written by the pipeline thread; other threads may read slightly stale
 * values.
 */
public final class JournalCounters {
    private volatile long batches;
    private volatile long writtenBytes;
    private volatile long liveBytes;
    private volatile long journalBytes;
    private volatile long segments;
    private volatile long movedBytes;
    private volatile long recycledSegments;

    /** Returns the number of batches flushed. */
    public long batches() {
        return batches;
    }

    /** Returns the total size of the flushed batches, including framing. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** Returns the total size of the entry records that are still part of a log. */
    public long liveBytes() {
        return liveBytes;
    }

    /** Returns the total size of the segments in use. */
    public long journalBytes() {
        return journalBytes;
    }

    /** Returns the number of segments in use. */
    public long segments() {
        return segments;
    }

    /** Returns the bytes of entries that were copied forward. */
    public long movedBytes() {
        return movedBytes;
    }

    /** Returns the number of segments recycled. */
    public long recycledSegments() {
        return recycledSegments;
    }

    /** Returns the ratio of segment bytes to live bytes. */
    public double spaceAmplification() {
        return (double) journalBytes / Math.max(1, liveBytes);
    }

    /** Returns the ratio of bytes written to bytes staged by groups. Exceeds 1 when entries are copied forward. */
    public double writeAmplification() {
        long moved = movedBytes;
        long written = writtenBytes;
        return written == moved ? 1 : (double) written / (written - moved);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    void countBatch(long bytes) {
        batches++;
        writtenBytes += bytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    void countMoved(long bytes) {
        movedBytes += bytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    void countRecycled() {
        recycledSegments++;
    }

    void updateSpaceUsage(long live, long segmentCount, int segmentBytes) {
        liveBytes = live;
        segments = segmentCount;
        journalBytes = segmentCount * segmentBytes;
    }
}
