package io.grape.store.apply;

import io.grape.model.key.StoredIds;
import io.grape.model.schema.Sharding;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.history.Timeline;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Row;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the changes of one log entry, whichever message it holds, and reports them to the load counters, to history and to
 * migrations. Apply thread only. Does not allocate unless a shard is migrating.
 */
final class PointWriter {
    private final OwnedShards shards;
    private final Timeline timeline;
    private @Nullable Collection target;
    private int collectionId;
    private boolean hasShardKeys;
    private long index;
    private int featureVersion;
    private long changedPoints;
    private long writtenInEntry;
    private long deletedInEntry;

    PointWriter(OwnedShards shards, Timeline timeline) {
        this.shards = shards;
        this.timeline = timeline;
    }

    /** Starts the entry at a log index, and returns this writer. */
    @HotPath
    PointWriter begin(Collection collection, long entryIndex, int activeFeatureVersion) {
        featureVersion = activeFeatureVersion;
        target = collection;
        collectionId = collection.id();
        hasShardKeys = collection.schema().sharding() == Sharding.BY_KEY;
        index = entryIndex;
        timeline.beforeWrite(collection);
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
        writtenInEntry += isPoint(row.idHigh()) ? 1 : 0;
        onChanged(row.idHigh(), row.idLow(), row.valueBytes());
    }

    /** Replaces the payload and the version of an existing point. */
    void setPayload(Row row) {
        store().setPayload(row);
        writtenInEntry++;
        onChanged(row.idHigh(), row.idLow(), row.valueBytes());
    }

    /** Deletes a point, and returns whether it existed. */
    @HotPath
    boolean delete(long idHigh, long idLow) {
        onChanged(idHigh, idLow, 0);
        boolean existed = store().delete(idHigh, idLow);
        deletedInEntry += existed && isPoint(idHigh) ? 1 : 0;
        return existed;
    }

    /** Makes all changes visible to readers at once, and ends the entry. */
    @HotPath
    void publish() {
        store().publish();
        Objects.requireNonNull(target).recordSequence(index);
        target = null;
        timeline.afterWrite(collectionId, writtenInEntry, deletedInEntry);
        writtenInEntry = 0;
        deletedInEntry = 0;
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
    private boolean isPoint(long idHigh) {
        return !hasShardKeys || !StoredIds.isKeyRecord(idHigh);
    }

    @HotPath
    private CollectionStore store() {
        return Objects.requireNonNull(target, "no entry has begun").store();
    }
}
