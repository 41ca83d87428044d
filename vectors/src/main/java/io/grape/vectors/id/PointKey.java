package io.grape.vectors.id;

/** A mutable, reusable 128-bit point id. The map compares keys by their serialized bytes. Not thread-safe. */
public final class PointKey {
    private long idHigh;
    private long idLow;

    /** Sets the id and returns this. */
    public PointKey set(long high, long low) {
        idHigh = high;
        idLow = low;
        return this;
    }

    long idHigh() {
        return idHigh;
    }

    long idLow() {
        return idLow;
    }
}
