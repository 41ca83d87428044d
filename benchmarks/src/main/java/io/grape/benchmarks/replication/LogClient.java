package io.grape.benchmarks.replication;

/**
 * A client of a replicated log. One thread offers and polls. Listener callbacks run on a single thread, which may be
 * a different one.
 */
interface LogClient extends AutoCloseable {
    /** Receives exactly one callback per entry. */
    interface CommitListener {
        /** Called when the entry has committed. */
        void onCommit(long correlationId);

        /** Called when the entry was rejected or its outcome is unknown. */
        void onFailure(long correlationId, String reason);
    }

    /** Sets the size of subsequent entries. Must be called with no entries in flight. */
    void setEntryBytes(int bytes);

    /**
     * Tries to send an entry without blocking.
     *
     * @param correlationId id passed back to the {@link CommitListener}
     * @return false under backpressure, in which case the caller may retry
     */
    boolean offer(long correlationId);

    /**
     * Delivers pending completions and returns their number. Returns 0 if the client delivers them on its own thread.
     */
    int poll();

    @Override
    void close();
}
