package io.grape.vectors;

/** Builds the index of one column in steps, on one thread. It need not be current, because searches scan the rows that it lacks. */
public sealed interface ColumnIndexer extends AutoCloseable permits GraphIndexer, TokenIndexer {
    /**
     * Indexes up to about {@code limit} rows.
     *
     * @return 0 if there was no work
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED, CORRUPT_FILE, BUDGET_EXCEEDED or DISK_FULL
     */
    int buildWork(int limit);

    /** Returns the approximate number of rows that searches must scan. Thread-safe. */
    long backlog();

    /** Returns the number of rows that the index covers, including deleted rows. Thread-safe; the value may be stale. */
    long indexedRows();

    /** Returns {@link #indexedRows} plus other work as an equivalent number of rows. Thread-safe. */
    long progress();

    /** Releases this indexer's reader pin and buffers. The index remains searchable. */
    @Override
    void close();
}
