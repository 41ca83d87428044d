package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.index.StoreIndex;
import io.grape.vectors.ShardRowIndex;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.StoreView;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Stores the points of one collection in one replica. Nodes use {@link MappedStore}; the simulator has an in-memory
 * implementation.
 *
 * <p>Only the apply thread calls {@link #upsert}, {@link #delete} and {@link #close}. Other methods are thread-safe
 * unless noted otherwise.
 */
public interface CollectionStore extends AutoCloseable {
    /**
     * Hints that the next upserts use these vectors in order, so that the store can write them in one batch.
     *
     * @param vectors contiguous vectors starting at {@code offset}
     */
    @HotPath
    default void prepareBatch(int count, DirectBuffer vectors, int offset) {}

    /**
     * Inserts a point, or replaces the point with the same id.
     *
     * @param vectors buffer with the little-endian float32 vector at {@code offset}
     */
    @HotPath
    void upsert(
            long idHigh,
            long idLow,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength);

    /**
     * Deletes a point.
     *
     * @param version version of the deletion
     * @return whether the point existed
     */
    @HotPath
    boolean delete(long idHigh, long idLow, long version);

    /**
     * Returns {@code OK} if the additional points and payload bytes fit, otherwise {@code MEMORY_LIMIT} or
     * {@code STORAGE_FULL}.
     */
    @HotPath
    ErrorCode checkCapacity(long points, long payloadBytes);

    /** Like {@link #checkCapacity}, but only for the limits that all stores on the node share. */
    default ErrorCode checkNodeCapacity(long bytes) {
        return ErrorCode.OK;
    }

    /**
     * Returns whether a write must wait for indexing to catch up. If not, its points are counted as admitted and must
     * be written. Must always be called from the same thread.
     */
    @HotPath
    default boolean shouldThrottle(int points) {
        return false;
    }

    /**
     * Extends the optional shard-to-row index used by {@link StoreReader#rewindTo}. Must always be called from the
     * same thread with the same shard mapping.
     *
     * @param maxRows maximum number of rows to add
     * @param shardCount number of shards
     */
    default void updateShardIndex(int maxRows, int shardCount, ShardRowIndex.Partitioner shardOf) {}

    /** Returns the number of live points. */
    long size();

    /** Returns an order-independent hash of the id, version and vector of all live points, for comparing replicas. */
    long stateHash();

    /** Creates a searcher for use by one thread. */
    StoreSearcher newSearcher();

    /** Creates a reader for use by one thread. */
    StoreReader newReader();

    /** Creates an id-ordered scanner for use by one thread. Optional for stores that serve no queries. */
    default StoreScanner newScanner() {
        throw new IllegalStateException("this store does not support scans in id order");
    }

    /** Returns the payload and sparse vector indexes. */
    default StoreIndex payloadIndex() {
        return StoreIndex.NONE;
    }

    /** Closes a store whose files will never be reopened. */
    default void discard() {
        close();
    }

    /** Releases memory and files. Later searches and lookups fail. */
    @Override
    void close();

    /** Inserts or replaces a point. Values of unknown columns are ignored. */
    default void put(Row row) {
        throw new UnsupportedOperationException();
    }

    /** Gives an existing point the version and payload of {@code row}, and returns whether it exists. */
    default boolean setPayload(Row row) {
        throw new UnsupportedOperationException();
    }

    /** Deletes a point and returns whether it existed. */
    default boolean delete(long idHigh, long idLow) {
        return delete(idHigh, idLow, 0);
    }

    /** Makes all writes visible to readers at once. */
    default void publish() {}

    /** Adds and drops columns to match the list. */
    default void setColumns(List<Column> columns) {}

    /** Returns the view of the writer, moved to include all writes so far. */
    default StoreView writerView() {
        throw new UnsupportedOperationException();
    }

    /** Creates a view for one thread. */
    default StoreView newView() {
        throw new UnsupportedOperationException();
    }

    /** Verifies about {@code maxBytes} more, and returns the bytes verified, or 0 once at the end of a pass. */
    default long scrub(long maxBytes) {
        return 0;
    }
}
