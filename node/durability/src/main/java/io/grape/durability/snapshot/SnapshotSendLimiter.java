package io.grape.durability.snapshot;

import io.grape.platform.RateLimiter;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bandwidth and concurrency of outgoing snapshots across all groups of a node. A stalled stream yields its
 * slot to a waiting one. Thread-safe.
 */
public final class SnapshotSendLimiter {
    /** Time without progress after which a stream may lose its slot. */
    static final long STALL_TIMEOUT_NS = 5_000_000_000L;

    private static final int BURST_BYTES = 2 << 20;
    private static final int NONE = -1;

    private final RateLimiter rate;
    private final Slot[] slots;

    private static final class Slot {
        private int groupId = NONE;
        private int nodeId = NONE;
        private long offset;
        private long lastProgressNs;

        private boolean isHeldBy(int group, int node) {
            return groupId == group && nodeId == node;
        }

        private boolean isFree(long nowNs) {
            return nodeId == NONE || nowNs - lastProgressNs > STALL_TIMEOUT_NS;
        }
    }

    /**
     * @param bytesPerSecond maximum combined rate of all streams
     * @param maxStreams maximum number of concurrent streams
     */
    public SnapshotSendLimiter(long bytesPerSecond, int maxStreams) {
        this.rate = new RateLimiter(bytesPerSecond, TimeUnit.SECONDS.toNanos(BURST_BYTES) / bytesPerSecond);
        this.slots = new Slot[maxStreams];
        for (int i = 0; i < maxStreams; i++) {
            slots[i] = new Slot();
        }
    }

    /** Returns the maximum number of concurrent streams. */
    public int maxStreams() {
        return slots.length;
    }

    /**
     * Acquires or renews a follower's slot, and returns whether its stream may continue.
     *
     * @param offset offset of the next chunk; a change counts as progress
     */
    synchronized boolean admit(int groupId, int nodeId, long offset, long nowNs) {
        Slot free = null;
        for (Slot slot : slots) {
            if (slot.isHeldBy(groupId, nodeId)) {
                // A stalled stream waits for one more timeout, so that another stream can take the slot.
                if (slot.offset == offset
                        && slot.isFree(nowNs)
                        && nowNs - slot.lastProgressNs <= 2 * STALL_TIMEOUT_NS) {
                    return false;
                }
                if (slot.offset != offset || slot.isFree(nowNs)) {
                    slot.offset = offset;
                    slot.lastProgressNs = nowNs;
                }
                return true;
            }
            free = slot.isFree(nowNs) ? slot : free;
        }
        if (free == null) {
            return false;
        }
        free.groupId = groupId;
        free.nodeId = nodeId;
        free.offset = offset;
        free.lastProgressNs = nowNs;
        return true;
    }

    /** Releases a follower's slot. */
    synchronized void release(int groupId, int nodeId) {
        for (Slot slot : slots) {
            if (slot.isHeldBy(groupId, nodeId)) {
                slot.nodeId = NONE;
            }
        }
    }

    /** Returns the number of slots held by a group's followers. */
    synchronized int activeStreams(int groupId, long nowNs) {
        int count = 0;
        for (Slot slot : slots) {
            count += slot.groupId == groupId && !slot.isFree(nowNs) ? 1 : 0;
        }
        return count;
    }

    /** Returns whether the rate limit allows sending now. */
    boolean hasTokens(long nowNs) {
        return rate.delayNs(1, nowNs) == 0;
    }

    /** Charges sent bytes to the rate limit. */
    void consume(long bytes, long nowNs) {
        rate.reserve(bytes, nowNs);
    }
}
