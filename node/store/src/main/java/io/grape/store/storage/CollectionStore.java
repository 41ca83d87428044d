package io.grape.store.storage;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.index.StoreIndex;
import io.grape.platform.HotPath;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.vectors.PointReader;
import io.grape.vectors.ShardRowIndex;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import io.grape.vectors.recall.RecallEstimate;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreDamage;
import java.util.List;
import java.util.function.Consumer;

/**
 * Stores the points of one collection in one replica. Nodes use {@link MappedStore}; the simulator has an in-memory
 * implementation.
 *
 * <p>Only the apply thread calls the methods that write, {@link #writerView} and {@link #close}. Other methods are thread-safe
 * unless noted otherwise.
 */
public interface CollectionStore extends AutoCloseable {
    /**
     * Inserts a point, or replaces the point with the same id. Values of unknown columns are ignored.
     *
     * @param featureVersion the group's active version; every release that supports it can read the files afterwards
     */
    @HotPath
    void put(Row row, int featureVersion);

    /** Like the other overload, in a form that every supported release can read. */
    default void put(Row row) {
        put(row, FeatureVersion.BASELINE);
    }

    /** Gives an existing point the version and payload of {@code row}, and returns whether the point exists. */
    boolean setPayload(Row row);

    /** Deletes a point and returns whether it existed. */
    @HotPath
    boolean delete(long idHigh, long idLow);

    /** Makes all writes visible to readers at once. Call it at the end of each log entry that writes. */
    @HotPath
    void publish();

    /** Adds and drops columns to match the list, and publishes the change. */
    void setColumns(List<Column> columns);

    /** Returns the writer's own view, moved to include its unpublished writes. It must not be begun, ended or closed. */
    @HotPath
    StoreView writerView();

    /** Creates a view of the published writes for use by one thread. The caller must close it. */
    StoreView newView();

    /**
     * Returns {@code OK} if the additional points and payload bytes fit, {@code MEMORY_LIMIT} if they exceed a budget, or
     * {@code STORAGE_FULL} if they exceed the {@link StoreCeilings}. Disk space is checked with {@link #disk}.
     */
    @HotPath
    ErrorCode checkCapacity(long points, long payloadBytes);

    /** Completes an error message whose subject failed {@link #checkCapacity} with {@code STORAGE_FULL}. */
    default String describeCeiling(long points) {
        return "exceeds the capacity of the store";
    }

    /** Returns the monitor of the volume that holds the store. */
    @HotPath
    default DiskSpaceMonitor disk() {
        return DiskSpaceMonitor.UNLIMITED;
    }

    /** Returns the disk space that writes of this size may need, including whole new files. Thread-safe. */
    @HotPath
    default long growthBytes(long points, long bytes) {
        return bytes;
    }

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
     * Extends the optional shard-to-row index used by {@link PointReader#rewindTo}. Must always be called from the
     * same thread with the same shard mapping.
     *
     * @param maxRows maximum number of rows to add
     * @param shardCount number of shards
     */
    default void updateShardIndex(int maxRows, int shardCount, ShardRowIndex.Partitioner shardOf) {}

    /** Returns the number of rows that await insertion into a graph, which searches scan linearly. */
    default long unindexedRows() {
        return 0;
    }

    /** Returns a number that grows while indexing advances without reducing the {@link #unindexedRows}. */
    default long batchWork() {
        return 0;
    }

    /** Returns what audits have measured of the searches with a recall target. Thread-safe. */
    default List<RecallEstimate> recallEstimates() {
        return List.of();
    }

    /** Returns the {@link StoreView#sequence} of the published writes. */
    @HotPath
    long sequence();

    /** Returns the number of live points. */
    long size();

    /** Returns the size of the published points in bytes, without indexes, or 0 if it is unknown. Thread-safe. */
    default long liveBytes() {
        return 0;
    }

    /** Estimates the bytes of the live vectors, without padding or indexes. Thread-safe. */
    default long vectorBytes() {
        return 0;
    }

    /** Estimates the bytes of the live payloads. Thread-safe. */
    default long payloadBytes() {
        return 0;
    }

    /** Returns an order-independent hash of the id, version, payload and vectors of all live points, for comparing replicas. */
    long stateHash();

    /** Returns a thread-safe action that begins a {@link #newView} at the state that is published now. Apply thread only. */
    default Consumer<StoreView> captureState() {
        long sequence = writerView().sequence();
        return view -> {
            if (!view.begin().rewindTo(sequence)) {
                throw new IllegalStateException("the store has lost sequence " + sequence);
            }
        };
    }

    /** Creates a reader for use by one thread. */
    default PointReader newReader() {
        return new PointReader(newView());
    }

    /** Returns the payload and sparse vector indexes. */
    default StoreIndex payloadIndex() {
        return StoreIndex.NONE;
    }

    /** Sets whether the store stays in use when a vector or payload is damaged. */
    default void setDamagePolicy(StoreDamage.Policy policy) {}

    /** Returns the read failures of up to {@code limit} live points that are known to be damaged. */
    default List<DamagedPointException> damagedPoints(int limit) {
        return List.of();
    }

    /** Closes a store whose files will never be reopened. */
    default void discard() {
        close();
    }

    /** Releases memory and files. Later searches and lookups fail. */
    @Override
    void close();

    /** Verifies about {@code maxBytes} more, and returns the bytes verified, or 0 once at the end of a pass. */
    default long scrub(long maxBytes) {
        return 0;
    }

    /** Stops or resumes the building of graphs. Apply thread only. */
    default void setIndexingPaused(boolean isPaused) {}
}
