package io.grape.vectors.id;

/**
 * The view of a store's rows used to rebuild or resize the id map. Called by the writer thread and the resize thread.
 */
public interface LiveRows {
    /** Returns the number of rows, including deleted rows. */
    long rowCount();

    /** Returns the disk space that must stay available for the files of the next rows. */
    default long nextFileBytes() {
        return 0;
    }

    /**
     * Reads a row into {@code key} and {@code entry}.
     *
     * @return false if the row is deleted, in which case neither is modified
     */
    boolean read(long row, PointKey key, RowEntry entry);
}
