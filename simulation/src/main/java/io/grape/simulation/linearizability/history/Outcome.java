package io.grape.simulation.linearizability.history;

/** The result of an operation, as observed by the client. */
public sealed interface Outcome {
    /** Placeholder for a value that the response did not include. */
    long NOT_REPORTED = Long.MIN_VALUE;

    /** There was no conclusive response. The operation takes effect at most once, at any time after its call. */
    record Unknown() implements Outcome {}

    /**
     * The operation definitely has no effect: it was never sent, or was rejected for a reason other than a version
     * mismatch.
     */
    record Failed() implements Outcome {}

    /**
     * The write was applied.
     *
     * @param version log index of the write, or {@link #NOT_REPORTED}
     * @param changed number of points changed (1, or 0 for a delete of an absent point), or {@link #NOT_REPORTED}
     */
    record Written(long version, long changed) implements Outcome {}

    /**
     * The write was rejected because the point did not have the expected version.
     *
     * @param currentVersion the point's version, {@link Call#ABSENT_VERSION}, or {@link #NOT_REPORTED}
     */
    record Mismatch(long currentVersion) implements Outcome {}

    /**
     * The read found the point.
     *
     * @param version log index of the write that stored it, or {@link #NOT_REPORTED}
     * @param value see {@link Call.Upsert}; {@link #NOT_REPORTED} for a search, which reports only versions
     * @param position position that the read observed, or {@link #NOT_REPORTED}
     */
    record Found(long version, long value, long position) implements Outcome {}

    /**
     * The read did not find the point.
     *
     * @param position position that the read observed, or {@link #NOT_REPORTED}
     */
    record Missing(long position) implements Outcome {}
}
