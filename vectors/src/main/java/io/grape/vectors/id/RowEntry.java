package io.grape.vectors.id;

/** A mutable, reusable id map value: the latest two rows of a point, live or not. Not thread-safe. */
public final class RowEntry {
    private int row;
    private int previousRow;

    /** Sets both rows and returns this. */
    public RowEntry set(int newRow, int newPreviousRow) {
        row = newRow;
        previousRow = newPreviousRow;
        return this;
    }

    /** Returns the latest row. */
    public int row() {
        return row;
    }

    /** Returns the row before the latest one, or -1. */
    public int previousRow() {
        return previousRow;
    }
}
