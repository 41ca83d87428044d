package io.grape.raft.core.progress;

import io.grape.platform.HotPath;

/**
 * Records the send times of recent requests to a peer and estimates the round-trip time.
 *
 * <p>Every transmission has its own request id, so samples are never ambiguous (Karn and Partridge 1987). Samples are
 * smoothed with a gain of 1/8, as in RFC 6298. Not thread-safe.
 */
public final class RoundTripEstimator {
    /** Send time of a request that is not in the history. */
    public static final long UNKNOWN = Long.MIN_VALUE;

    private static final int HISTORY_SIZE = 256;

    private final long[] sentNs = new long[HISTORY_SIZE];
    private long lastRequestId;
    private long smoothedNs;

    /** Clears the history and sets the initial estimate. */
    public void reset(long initialEstimateNs) {
        lastRequestId = 0;
        smoothedNs = initialEstimateNs;
    }

    /** Records a request's send time and returns its id. Ids start at 1. */
    @HotPath
    public long onSend(long nowNs) {
        lastRequestId++;
        sentNs[(int) (lastRequestId & (HISTORY_SIZE - 1))] = nowNs;
        return lastRequestId;
    }

    /** Updates the estimate and returns the request's send time, or {@link #UNKNOWN}. */
    @HotPath
    public long onResponse(long requestId, long nowNs) {
        if (requestId <= 0 || requestId > lastRequestId || requestId <= lastRequestId - HISTORY_SIZE) {
            return UNKNOWN;
        }
        long sendTimeNs = sentNs[(int) (requestId & (HISTORY_SIZE - 1))];
        smoothedNs += (nowNs - sendTimeNs - smoothedNs) / 8;
        return sendTimeNs;
    }

    /** Returns the id of the latest request. */
    public long lastRequestId() {
        return lastRequestId;
    }

    /** Returns the smoothed round-trip time in nanoseconds. */
    public long smoothedNs() {
        return smoothedNs;
    }
}
