package io.grape.store.apply;

import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Row;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the changes of one log entry, whichever message it holds, and reports them to the load counters and to
 * migrations. Apply thread only. Does not allocate unless a shard is migrating.
 */
final class PointWriter {
    private final OwnedShards shards;
    private @Nullable Collection target;
    private int collectionId;
    private long index;
    private int featureVersion;
    private long changedPoints;

    PointWriter(OwnedShards shards) {
        this.shards = shards;
    }

    /** Starts the entry at a log index, and returns this writer. */
    @HotPath
    PointWriter begin(Collection collection, long entryIndex, int activeFeatureVersion) {
        featureVersion = activeFeatureVersion;
        target = collection;
        collectionId = collection.id();
        index = entryIndex;
        return this;
    }

    /** Returns the version that the entry gives to the point with a stored id. */
    @HotPath
    long versionOf(long idHigh, long idLow) {
        return shards.versionOf(collectionId, idHigh, idLow, index);
    }

    @HotPath
    void put(Row row) {
        store().put(row, featureVersion);
        onChanged(row.idHigh(), row.idLow(), row.valueBytes());
    }

    /** Replaces the payload and the version of an existing point. */
    void setPayload(Row row) {
        store().setPayload(row);
        onChanged(row.idHigh(), row.idLow(), row.valueBytes());
    }

    /** Deletes a point, and returns whether it existed. */
    @HotPath
    boolean delete(long idHigh, long idLow) {
        onChanged(idHigh, idLow, 0);
        return store().delete(idHigh, idLow);
    }

    /** Makes all changes visible to readers at once, and ends the entry. */
    @HotPath
    void publish() {
        store().publish();
        Objects.requireNonNull(target).recordSequence(index);
        target = null;
    }

    /** Returns the number of points that all entries so far have written or deleted. */
    long changedPoints() {
        return changedPoints;
    }

    @HotPath
    private void onChanged(long idHigh, long idLow, int bytes) {
        changedPoints++;
        shards.recordWrite(collectionId, idHigh, idLow, bytes);
        if (shards.tracksChanges()) {
            shards.onPointChanged(collectionId, idHigh, idLow, index);
        }
    }

    @HotPath
    private CollectionStore store() {
        return Objects.requireNonNull(target, "no entry has begun").store();
    }
}
