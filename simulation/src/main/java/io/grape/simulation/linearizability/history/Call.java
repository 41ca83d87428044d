package io.grape.simulation.linearizability.history;

/** A client's request on one point. */
public sealed interface Call {
    /** Expected version of an unconditional write. */
    long ANY_VERSION = Long.MIN_VALUE;

    /** Version of an absent point. As an expected version, it requires that the point does not exist. */
    long ABSENT_VERSION = -1;

    /** A call that may modify the point. */
    sealed interface Write extends Call {
        /**
         * Returns the version that the point must have: {@link #ANY_VERSION}, {@link #ABSENT_VERSION} or a log index.
         */
        long expectedVersion();

        /** Returns whether the write is a compare-and-set on the point's version. */
        default boolean isConditional() {
            return expectedVersion() != ANY_VERSION;
        }
    }

    /**
     * Inserts or replaces the point.
     *
     * @param value represents the vector and payload, for example as a hash; unique values give the strongest check
     * @param expectedVersion version precondition
     */
    record Upsert(long value, long expectedVersion) implements Write {}

    /**
     * Deletes the point. Deleting an absent point succeeds.
     *
     * @param expectedVersion version precondition
     */
    record Delete(long expectedVersion) implements Write {}

    /** A linearizable read, which observes every operation that completed before it started. */
    record Read() implements Call {}

    /**
     * A possibly stale read at consistency {@code AT_LEAST_POSITION} or {@code LOCAL}. Its response reports the
     * position observed.
     *
     * @param minPosition minimum requested position; 0 for {@code LOCAL}
     */
    record ReadAt(long minPosition) implements Call {}
}
