package io.grape.store.checkpoint;

import io.grape.platform.TokenBucket;

/**
 * Limits the bandwidth and concurrency of outgoing snapshots across all groups of a node. A stalled stream yields its
 * slot to a waiting one. Thread-safe.
 */
public final class SendLimits {
    /** Time without progress after which a stream may lose its slot. */
    static final long STALLED_NS = 5_000_000_000L;

    private static final int BURST_BYTES = 2 << 20;
    private static final int NOBODY = -1;

    private final TokenBucket rate;
    private final Place[] places;

    private static final class Place {
        private int groupId = NOBODY;
        private int nodeId = NOBODY;
        private long offset;
        private long sinceNs;

        private boolean isOf(int group, int node) {
            return groupId == group && nodeId == node;
        }

        private boolean isFree(long nowNs) {
            return nodeId == NOBODY || nowNs - sinceNs > STALLED_NS;
        }
    }

    /**
     * @param bytesPerSecond maximum combined rate of all streams
     * @param streams maximum number of concurrent streams
     */
    public SendLimits(long bytesPerSecond, int streams) {
        this.rate = new TokenBucket(bytesPerSecond, BURST_BYTES);
        this.places = new Place[streams];
        for (int i = 0; i < streams; i++) {
            places[i] = new Place();
        }
    }

    /** Returns the maximum number of concurrent streams. */
    int streams() {
        return places.length;
    }

    /**
     * Acquires or renews a follower's slot, and returns whether its stream may continue.
     *
     * @param offset offset of the next chunk; a change counts as progress
     */
    synchronized boolean admit(int groupId, int nodeId, long offset, long nowNs) {
        Place free = null;
        for (Place place : places) {
            if (place.isOf(groupId, nodeId)) {
                // A stalled stream waits for one more timeout, so that another stream can take the slot.
                if (place.offset == offset && place.isFree(nowNs) && nowNs - place.sinceNs <= 2 * STALLED_NS) {
                    return false;
                }
                if (place.offset != offset || place.isFree(nowNs)) {
                    place.offset = offset;
                    place.sinceNs = nowNs;
                }
                return true;
            }
            free = place.isFree(nowNs) ? place : free;
        }
        if (free == null) {
            return false;
        }
        free.groupId = groupId;
        free.nodeId = nodeId;
        free.offset = offset;
        free.sinceNs = nowNs;
        return true;
    }

    /** Releases a follower's slot. */
    synchronized void release(int groupId, int nodeId) {
        for (Place place : places) {
            if (place.isOf(groupId, nodeId)) {
                place.nodeId = NOBODY;
            }
        }
    }

    /** Returns the number of slots held by a group's followers. */
    synchronized int active(int groupId, long nowNs) {
        int count = 0;
        for (Place place : places) {
            count += place.groupId == groupId && !place.isFree(nowNs) ? 1 : 0;
        }
        return count;
    }

    /** Returns whether the rate limit allows sending now. */
    synchronized boolean hasTokens(long nowNs) {
        return rate.hasTokens(nowNs);
    }

    /** Charges sent bytes to the rate limit. */
    synchronized void take(long bytes) {
        rate.take(bytes);
    }
}
