package io.grape.vectors.search;

/** Iterates over rows. Valid until the snapshot of its view ends. */
@FunctionalInterface
public interface RowCursor {
    /** Returns the next row, or {@link StoreView#NO_ROW} at the end. */
    int next();
}
