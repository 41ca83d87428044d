package io.grape.vectors.id;

/**
 * The view of a store's rows that the id map needs. Any thread that may use the map may read them.
 */
public interface RowIds {
    /** Returns the number of rows, including deleted rows. */
    long rowCount();

    /** Returns the disk space that must stay available for the files of the next rows. */
    default long nextFileBytes() {
        return 0;
    }

    /** Reads the id, the number and the predecessor of a row, live or not. */
    void read(long row, PointKey key, RowEntry entry);
}
