package io.grape.cli.ingest.format;

import java.io.IOException;

/**
 * Iterates over the rows of a file in file order. Repeated reads of a file must produce identical rows. Not
 * thread-safe.
 */
public interface RowSource extends AutoCloseable {
    /**
     * Reads the next row.
     *
     * @param row receives the data, and is marked as rejected if the row is invalid
     * @return false at the end of the file
     * @throws IOException if the file cannot be read
     * @throws io.grape.codecs.GrapeException with {@code DATA_CORRUPT} and the position if corruption prevents
     *     further reading
     */
    boolean next(InputRow row) throws IOException;

    /**
     * Skips rows that an earlier run processed.
     *
     * @param count number of rows to skip; must not exceed the number remaining
     */
    void skip(long count) throws IOException;

    /** Returns the fraction of the file read, from 0 to 1. */
    double progress();

    @Override
    void close() throws IOException;
}
