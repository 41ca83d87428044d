package io.grape.store.apply;

import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.KeyedRows;
import io.grape.engine.index.HiddenShards;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.Sharding;
import io.grape.store.catalog.Collection;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.ownership.ReadableShards;
import io.grape.store.state.StateMachine;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the points that reads see in a replica, for status reports. Those must not fail, so a replica that is corrupt or
 * closed reports all of its live rows. Thread-safe.
 */
public final class VisiblePoints {
    private VisiblePoints() {}

    /** Returns the number of stored points in all collections, without key records and the rows of hidden shards. */
    public static long count(StateMachine state) {
        if (!(state instanceof DataStateMachine data)) {
            return 0;
        }
        return data.catalog().live().stream()
                .mapToLong(collection -> count(data, collection.id(), Expiry.NO_TIME, WorkMeter.UNLIMITED))
                .sum();
    }

    /** Counts the points of one collection that have not expired at a time, or returns 0 if it has been removed. */
    public static long count(DataStateMachine data, int collectionId, long timeMs, WorkMeter meter) {
        return count(data, collectionId, null, timeMs, meter);
    }

    /** Counts only the points of some shard keys, unless those are null. A corrupt or closed replica reports none of them. */
    @SuppressWarnings("ReferenceEquality") // every change creates a new instance
    public static long count(
            DataStateMachine data, int collectionId, @Nullable List<StoredIds> keys, long timeMs, WorkMeter meter) {
        OwnedShards owned = data.shards();
        while (true) {
            ReadableShards readable = owned.readableShards();
            Collection collection = data.catalog().byIdIncludingDropped(collectionId);
            if (collection == null) {
                return 0;
            }
            long points = count(data, collection, readable, keys, timeMs, meter);
            if (readable == owned.readableShards()
                    && collection == data.catalog().byIdIncludingDropped(collectionId)) {
                return points;
            }
        }
    }

    private static long count(
            DataStateMachine data,
            Collection collection,
            ReadableShards readable,
            @Nullable List<StoredIds> keys,
            long timeMs,
            WorkMeter meter) {
        boolean canExpire = timeMs != Expiry.NO_TIME && collection.schema().expiryField() != null;
        if ((areAllRows(collection, readable) && !canExpire)
                || data.quarantine().isActive()) {
            return keys == null ? collection.store().size() : 0;
        }
        var hidden = new HiddenShards(collection.id(), data.shards().shardCount(), readable.hidden());
        StoreIndex index = collection.store().payloadIndex();
        try (StoreView view = collection.store().newView();
                PayloadSearcher searcher = index.searcher(
                                view.begin(), collection.schema(), data.featureVersion(), hidden, meter)
                        .at(timeMs)) {
            return (keys == null ? searcher : searcher.withinKeys(KeyedRows.existing(view, keys)))
                    .visible()
                    .count();
        } catch (VectorsException failure) {
            data.quarantine().absorb(collection.id(), failure);
            return keys == null ? collection.store().size() : 0;
        }
    }

    /** Returns whether every live row of a data group is a visible point. */
    public static boolean areAllRows(DataStateMachine data) {
        return data.catalog().dropped().isEmpty()
                && data.catalog().allIncludingDropped().stream()
                        .allMatch(collection ->
                                areAllRows(collection, data.shards().readableShards()));
    }

    private static boolean areAllRows(Collection collection, ReadableShards readable) {
        return readable.hidden().isEmpty() && collection.schema().sharding() == Sharding.BY_ID;
    }
}
