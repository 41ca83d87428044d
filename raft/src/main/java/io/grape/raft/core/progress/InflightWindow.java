package io.grape.raft.core.progress;

import io.grape.platform.HotPath;

/**
 * Limits the number and total size of unacknowledged appends to one peer, like {@code Inflights} in etcd/raft.
 *
 * <p>Appends are kept in a ring buffer in send order, so their last indices are ascending. Not thread-safe.
 */
public final class InflightWindow {
    private final long[] lastIndices;
    private final long[] sentNs;
    private final int[] lengths;
    private final long maxBytes;
    private int head;
    private int count;
    private long bytes;

    /**
     * Creates an empty window.
     *
     * @param maxAppends maximum number of in-flight appends
     * @param maxBytes maximum in-flight payload bytes; an empty window accepts one append of any size
     */
    public InflightWindow(int maxAppends, long maxBytes) {
        this.lastIndices = new long[maxAppends];
        this.sentNs = new long[maxAppends];
        this.lengths = new int[maxAppends];
        this.maxBytes = maxBytes;
    }

    /** Returns whether another append with this payload length may be sent. */
    @HotPath
    public boolean hasCapacityFor(int length) {
        return count == 0 || (count < lastIndices.length && bytes + length <= maxBytes);
    }

    /** Records a sent append. */
    @HotPath
    public void add(long lastIndex, int length, long nowNs) {
        int slot = (head + count) % lastIndices.length;
        lastIndices[slot] = lastIndex;
        lengths[slot] = length;
        sentNs[slot] = nowNs;
        count++;
        bytes += length;
    }

    /** Frees every append that ends at or before {@code index}. */
    @HotPath
    public void freeThrough(long index) {
        while (count > 0 && lastIndices[head] <= index) {
            bytes -= lengths[head];
            head = (head + 1) % lastIndices.length;
            count--;
        }
    }

    /** Removes all appends. */
    public void clear() {
        head = 0;
        count = 0;
        bytes = 0;
    }

    /** Returns the number of in-flight appends. */
    public int count() {
        return count;
    }

    /** Returns the number of in-flight payload bytes. */
    public long bytes() {
        return bytes;
    }

    /** Returns the send time of the oldest in-flight append. The window must not be empty. */
    public long oldestSentNs() {
        return sentNs[head];
    }
}
