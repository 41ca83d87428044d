package io.grape.ingest.format;

import java.io.IOException;

/** The rows that one attempt of an import reads. Not thread-safe. */
public interface RowReader extends AutoCloseable {
    /** Reads the next row, which is marked as rejected if it is invalid. Returns false at the end. */
    boolean next(InputRow row) throws IOException;

    /** Returns the fraction of the input read, from 0 to 1. */
    double progress() throws IOException;

    /** Returns the position after the last row, or an empty string if the number of rows determines it. */
    default String cursor() {
        return "";
    }

    /** Discards the rows that earlier attempts have committed. Called once, before {@link #next}. */
    void resume(long rows, String cursor) throws IOException;

    @Override
    void close();
}
