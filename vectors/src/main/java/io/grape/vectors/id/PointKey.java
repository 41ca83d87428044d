package io.grape.vectors.id;

/** A mutable, reusable 128-bit point id. The map compares keys by their serialized bytes. Not thread-safe. */
public final class PointKey {
    private long idMost;
    private long idLeast;

    /** Sets the id and returns this. */
    public PointKey set(long most, long least) {
        idMost = most;
        idLeast = least;
        return this;
    }

    long idMost() {
        return idMost;
    }

    long idLeast() {
        return idLeast;
    }
}
