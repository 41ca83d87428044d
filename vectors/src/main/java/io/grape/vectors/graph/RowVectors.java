package io.grape.vectors.graph;

import io.grape.vectors.model.Metric;

/**
 * The graph's view of the store's full-precision vectors, which are off-heap and zero-padded to a multiple of 64
 * bytes. Usable from any thread that holds a reader pin.
 */
public interface RowVectors {
    /** Sequence number that denotes the latest state in {@link #isLiveAt}. */
    long LATEST = Long.MAX_VALUE;

    /** Returns the number of rows. Rows are append-only. */
    long rowCount();

    /** Returns the disk space that must stay available for the files of the next rows. */
    default long nextFileBytes() {
        return 0;
    }

    /** Returns the address of a row's vector in {@code AddressSpace.ALL}. */
    long address(int row);

    /** Returns the metric by which searches rank the rows. Cosine rows are of unit length or zero, unless uint8. */
    Metric metric();

    /** Returns the size of a vector element: 4 for float32, 2 for float16 or 1 for uint8. */
    default int elementBytes() {
        return Float.BYTES;
    }

    /** Returns whether a row has a vector. A row without one is never live, and has no address. */
    default boolean hasVector(int row) {
        return true;
    }

    /** Returns whether a row is the record of a shard key instead of a point. */
    default boolean isKeyRecord(int row) {
        return false;
    }

    /** Returns the size of a padded vector. */
    int strideBytes();

    /** Returns the sequence number of the last operation visible to readers. */
    long sequence();

    /**
     * Prefetches the data behind {@link #address} and {@link #isLiveAt}. Call it for a batch of rows
     * so that their cache misses overlap.
     *
     * @return a value that the caller must store, so that the JIT cannot eliminate the loads
     */
    long prefetch(int row);

    /** Announces that a sequential scan has reached a row, so that later vectors are read from disk in time. */
    default void readAhead(int row) {}

    /** Returns whether the row is neither replaced nor deleted as of {@code sequence}. */
    boolean isLiveAt(int row, long sequence);

    /** Returns the sequence number at which the row was replaced or deleted, or {@link #LATEST} if it is live. */
    long deletedAt(int row);

    /** Returns the previous row of the same point if its vector has the same checksum, and otherwise -1. */
    default int predecessor(int row) {
        return -1;
    }

    /** Returns the number of rows that were replaced or deleted up to a published sequence number. */
    int deletionCount(long sequence);

    /** Returns the row of deletion {@code index}. Deletions are ordered by sequence number. */
    int deletedRow(int index);

    /** Returns the sequence number at which the row was appended. Increases with the row number. */
    long createdAt(int row);

    /** Returns a hash that distinguishes this row from rows of other stores. */
    long fingerprint(int row);
}
