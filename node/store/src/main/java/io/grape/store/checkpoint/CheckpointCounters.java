package io.grape.store.checkpoint;

import java.util.concurrent.atomic.AtomicLong;

/** Checkpoint and snapshot statistics of one group. Any thread may read them; values may be slightly stale. */
public final class CheckpointCounters {
    /** Incremented by both the checkpoint writer and the snapshot receiver. */
    private final AtomicLong failed = new AtomicLong();

    private volatile long completed;
    private volatile long lastIndex;
    private volatile long lastDurationNs;
    private volatile long maxStallNs;
    private volatile long installed;
    private volatile long incomingBytes;
    private volatile long incomingTotalBytes;
    private volatile long skippedBytes;
    private volatile long receivedBytes;
    private volatile long rejectedBlocks;
    private volatile long sentBytes;
    private volatile long throttled;
    private volatile int activeStreams;
    private volatile boolean underRepair;
    private volatile boolean hasCheckpoint;
    private volatile long durableAtNs;

    /** Returns the number of checkpoints made durable. */
    public long completed() {
        return completed;
    }

    /** Returns the number of checkpoints and incoming snapshots that could not be written. */
    public long failed() {
        return failed.get();
    }

    /** Returns the index of the newest durable checkpoint. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the time taken to make the latest checkpoint durable. */
    public long lastDurationNs() {
        return lastDurationNs;
    }

    /** Returns the longest time for which a capture blocked the apply thread. */
    public long maxStallNs() {
        return maxStallNs;
    }

    /** Returns the number of snapshots installed. */
    public long installed() {
        return installed;
    }

    /** Returns the progress of the incoming snapshot in bytes. */
    public long incomingBytes() {
        return incomingBytes;
    }

    /** Returns the size of the incoming snapshot, or 0 if there is none. */
    public long incomingTotalBytes() {
        return incomingTotalBytes;
    }

    /** Returns the snapshot bytes that were available locally and did not need to be transferred. */
    public long skippedBytes() {
        return skippedBytes;
    }

    /** Returns the total size of the valid blocks received. */
    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns the number of blocks received with a checksum mismatch. */
    public long rejectedBlocks() {
        return rejectedBlocks;
    }

    /** Returns the snapshot bytes sent to followers. */
    public long sentBytes() {
        return sentBytes;
    }

    /** Returns how many times the rate limit delayed a chunk. */
    public long throttled() {
        return throttled;
    }

    /** Returns the number of followers currently receiving a snapshot. */
    public int activeStreams() {
        return activeStreams;
    }

    /** Sets the number of snapshots being sent. */
    public void activeStreams(int streams) {
        if (activeStreams != streams) {
            activeStreams = streams;
        }
    }

    /** Returns whether the replica lost data to corruption and has not recovered it yet. */
    public boolean isUnderRepair() {
        return underRepair;
    }

    /** Sets whether the replica is recovering lost state from its peers. */
    public void setUnderRepair(boolean value) {
        if (underRepair != value) {
            underRepair = value;
        }
    }

    /**
     * Returns the time since the latest checkpoint became durable, or 0 if there is none.
     *
     * @param nowNs current time on the clock used for checkpoints
     */
    public long ageNs(long nowNs) {
        return hasCheckpoint ? Math.max(0, nowNs - durableAtNs) : 0;
    }

    /** Sets when the newest checkpoint became durable. */
    public void setDurableAt(long atNs) {
        durableAtNs = atNs;
        hasCheckpoint = true;
    }

    void setRecoveredIndex(long index) {
        lastIndex = index;
    }

    void recordCapture(long stallNs) {
        maxStallNs = Math.max(maxStallNs, stallNs);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    void recordCheckpoint(long index, long durationNs) {
        lastIndex = index;
        lastDurationNs = durationNs;
        completed++;
    }

    /** Counts a checkpoint or snapshot that could not be written. */
    public void countFailed() {
        failed.incrementAndGet();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    void countInstalled(long index) {
        lastIndex = index;
        installed++;
    }

    /** Sets the progress of the snapshot being received. */
    public void setIncomingProgress(long availableBytes, long totalBytes) {
        incomingBytes = availableBytes;
        incomingTotalBytes = totalBytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void countSkipped(long bytes) {
        skippedBytes += bytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void countReceived(long bytes) {
        receivedBytes += bytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void countRejectedBlock() {
        rejectedBlocks++;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void countSent(long bytes) {
        sentBytes += bytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void countThrottled() {
        throttled++;
    }
}
