package io.grape.raft.core;

import java.util.Arrays;

/**
 * Results of ReadIndex requests. Each read is either confirmed with a read index or failed because this replica
 * cannot serve it.
 *
 * <p>Grows on demand and never shrinks. Not thread-safe.
 */
public final class ReadResults {
    private long[] confirmedTokens = new long[64];
    private long[] confirmedIndices = new long[64];
    private int confirmedCount;
    private long[] failedTokens = new long[64];
    private int failedCount;

    ReadResults() {}

    /** Returns the number of confirmed reads. */
    public int confirmedCount() {
        return confirmedCount;
    }

    /** Returns the token that was passed to {@link RaftGroup#readIndex} for confirmed read {@code i}. */
    public long confirmedToken(int i) {
        return confirmedTokens[i];
    }

    /** Returns the index that must be applied before confirmed read {@code i} is served. */
    public long confirmedIndex(int i) {
        return confirmedIndices[i];
    }

    /** Returns the number of failed reads. */
    public int failedCount() {
        return failedCount;
    }

    /** Returns the token of failed read {@code i}. The read can be retried on the new leader. */
    public long failedToken(int i) {
        return failedTokens[i];
    }

    /** Removes all results. */
    public void clear() {
        confirmedCount = 0;
        failedCount = 0;
    }

    void addConfirmed(long token, long index) {
        if (confirmedCount == confirmedTokens.length) {
            confirmedTokens = Arrays.copyOf(confirmedTokens, confirmedCount * 2);
            confirmedIndices = Arrays.copyOf(confirmedIndices, confirmedCount * 2);
        }
        confirmedTokens[confirmedCount] = token;
        confirmedIndices[confirmedCount++] = index;
    }

    void addFailed(long token) {
        if (failedCount == failedTokens.length) {
            failedTokens = Arrays.copyOf(failedTokens, failedCount * 2);
        }
        failedTokens[failedCount++] = token;
    }
}
