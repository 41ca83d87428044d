package io.grape.store.checkpoint;

import io.grape.platform.TokenBucket;

/**
 * What a node spends on sending snapshots, over all of its groups: bytes a second, and followers at a time.
 *
 * <p>A stream that does not get on, because the follower is gone or busy, gives its place to one that waits. Any thread.
 */
public final class SendLimits {
    /** A stream that did not get on for so long may lose its place. */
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
     * @param bytesPerSecond most bytes a second that are sent, all streams together
     * @param streams        most followers that are sent a snapshot at a time
     */
    public SendLimits(long bytesPerSecond, int streams) {
        this.rate = new TokenBucket(bytesPerSecond, BURST_BYTES);
        this.places = new Place[streams];
        for (int i = 0; i < streams; i++) {
            places[i] = new Place();
        }
    }

    /** Returns most streams at a time. */
    int streams() {
        return places.length;
    }

    /**
     * Returns whether a follower may be sent more now.
     *
     * @param offset where its next chunk begins; a stream whose offset changes gets on
     */
    synchronized boolean admit(int groupId, int nodeId, long offset, long nowNs) {
        Place free = null;
        for (Place place : places) {
            if (place.isOf(groupId, nodeId)) {
                // One that stalled gets another chance only after others had theirs.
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

    /** A follower needs no more bytes. */
    synchronized void release(int groupId, int nodeId) {
        for (Place place : places) {
            if (place.isOf(groupId, nodeId)) {
                place.nodeId = NOBODY;
            }
        }
    }

    /** Returns the followers of a group that have a place. */
    synchronized int active(int groupId, long nowNs) {
        int count = 0;
        for (Place place : places) {
            count += place.groupId == groupId && !place.isFree(nowNs) ? 1 : 0;
        }
        return count;
    }

    /** Returns whether the rate allows anything now. */
    synchronized boolean hasTokens(long nowNs) {
        return rate.hasTokens(nowNs);
    }

    /** Takes what went. */
    synchronized void take(long bytes) {
        rate.take(bytes);
    }
}
