package io.grape.vectors.id;

/** A mutable, reusable id map value that holds a point's row and version. Not thread-safe. */
public final class RowEntry {
    private int segment;
    private int ordinal;
    private long version;

    /** Sets all fields and returns this. */
    public RowEntry set(int newSegment, int newOrdinal, long newVersion) {
        segment = newSegment;
        ordinal = newOrdinal;
        version = newVersion;
        return this;
    }

    /** Returns the index of the segment. */
    public int segment() {
        return segment;
    }

    /** Returns the row number within the segment. */
    public int ordinal() {
        return ordinal;
    }

    /** Returns the caller-assigned version of the point. */
    public long version() {
        return version;
    }
}
