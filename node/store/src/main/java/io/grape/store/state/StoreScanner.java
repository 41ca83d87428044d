package io.grape.store.state;

import org.agrona.DirectBuffer;

/** Pages through a read snapshot of a store in ascending unsigned id order. Not thread-safe. */
public interface StoreScanner extends AutoCloseable {
    /** Returned by {@link #scan} if the store has not reached the requested snapshot yet. */
    int NOT_REACHED = -1;

    /** Returned by {@link #scan} if the requested snapshot is no longer available. */
    int COMPACTED = -2;

    /**
     * Reads a page. Must always be followed by {@link #finish}.
     *
     * @param fromStart whether to start at the lowest id, ignoring the lower bound
     * @param afterHigh high 64 bits of the exclusive lower bound
     * @param afterLow low 64 bits of the exclusive lower bound
     * @param limit maximum number of points
     * @param snapshotSequence the previous page's {@link #snapshotSequence}, or -1 for the latest snapshot
     * @return the number of points, {@link #NOT_REACHED} or {@link #COMPACTED}
     */
    int scan(boolean fromStart, long afterHigh, long afterLow, int limit, long snapshotSequence);

    /** Returns the snapshot sequence at which the page was read. */
    long snapshotSequence();

    /** Returns whether more points follow this page. */
    boolean hasMore();

    /** Returns the high 64 bits of the id of point {@code i}. */
    long idHigh(int i);

    /** Returns the low 64 bits of the id of point {@code i}. */
    long idLow(int i);

    /** Returns the version of point {@code i}. */
    long version(int i);

    /** Returns the vector of point {@code i} as little-endian float32 values, valid until the next call. */
    DirectBuffer vector(int i);

    /** Returns the payload length of point {@code i}. */
    int payloadLength(int i);

    /** Returns the payload of point {@code i}, valid until the next call. */
    DirectBuffer payload(int i);

    /** Releases the page read by {@link #scan}. */
    void finish();

    @Override
    void close();
}
