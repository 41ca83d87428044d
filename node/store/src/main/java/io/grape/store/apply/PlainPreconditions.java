package io.grape.store.apply;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.KeyedRows;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.StoredIds;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.ownership.ListedPoints;
import io.grape.store.request.Rejections;
import io.grape.store.request.UpsertView;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The checks that apply makes on an {@code Upsert} or {@code Delete} before it changes anything. A method that fails has
 * recorded the outcome. Allocates only under a shard key, or with an expiry field.
 */
final class PlainPreconditions {
    private PlainPreconditions() {}

    /** Returns the collection if it exists under the requested name and the group may write the points, or else null. */
    @HotPath
    static @Nullable Collection findTarget(
            RequestView request, ListedPoints points, DataStateMachine state, WriteDeduplicator outcome) {
        try {
            points.wrap(request);
        } catch (GrapeException unreadable) {
            state.skipWrite(unreadable);
            return null;
        }
        Collection collection = state.catalog().live(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(Rejections.unknownCollection(request));
            return null;
        }
        ErrorCode ownership = Ownership.check(points, state.shards());
        if (ownership != ErrorCode.OK) {
            outcome.finishOwnershipError(ownership);
            return null;
        }
        if (!collection.matchesName(request.nameHash())) {
            outcome.finishRejected(ErrorCode.STALE_CATALOG);
            return null;
        }
        return collection;
    }

    /**
     * Returns whether the shard key exists and the points have their expected versions. These refer to the state before
     * the batch, even if it lists a point twice.
     *
     * @param needsKey whether to reject a key that does not exist, which otherwise has no points
     */
    @HotPath
    static boolean checkPoints(
            RequestView request,
            ListedPoints points,
            Collection collection,
            Expiry expiry,
            boolean needsKey,
            WriteDeduplicator outcome) {
        StoredIds key = points.key();
        GrapeException error = key == null
                ? null
                : checkKey(key, needsKey, points, collection.store().writerView());
        if (error != null) {
            outcome.finishRejected(error);
            return false;
        }
        for (int i = 0, count = points.count(); i < count; i++) {
            long expected = request.expectedVersion(i);
            if (expected != UpsertView.ANY_VERSION) {
                StoreView view = collection.store().writerView();
                int row = view.find(points.idHigh(i), points.idLow(i));
                boolean isAbsent = row == StoreView.NO_ROW || expiry.includes(view, row, WorkMeter.UNLIMITED);
                long actual = isAbsent ? UpsertView.ABSENT_VERSION : view.version(row);
                if (actual != expected) {
                    outcome.finishVersionMismatch(i, actual);
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns whether a listed point is still stored although it has expired. */
    @HotPath
    static boolean isExpired(ListedPoints points, int i, Collection collection, Expiry expiry) {
        if (collection.schema().expiryField() == null) {
            return false;
        }
        StoreView view = collection.store().writerView();
        int row = view.find(points.idHigh(i), points.idLow(i));
        return row != StoreView.NO_ROW && expiry.includes(view, row, WorkMeter.UNLIMITED);
    }

    /** The stored ids of keys and UUIDs are hashes, so a row that has one may belong to another key or point. */
    private static @Nullable GrapeException checkKey(
            StoredIds key, boolean needsKey, ListedPoints points, StoreView view) {
        Row scratch = new Row();
        int keyRecord = view.find(key.keyRecord().high(), key.keyRecord().low());
        if (keyRecord == StoreView.NO_ROW
                ? needsKey
                : !KeyedRows.holds(view, keyRecord, Column.SHARD_KEY, key.key().toBytes(), scratch)) {
            return KeyedRows.unknownKey(key.key());
        }
        Map<PointId, KeyedId> listed = new HashMap<>();
        for (int i = 0; i < points.count(); i++) {
            if (StoredIds.isUuid(points.idHigh(i))) {
                KeyedId id = points.keyedId(i);
                KeyedId earlier = listed.put(new PointId(points.idHigh(i), points.idLow(i)), id);
                int row = view.find(points.idHigh(i), points.idLow(i));
                boolean isTaken =
                        row != StoreView.NO_ROW && !KeyedRows.holds(view, row, Column.KEYED_ID, id.toBytes(), scratch);
                if (isTaken || (earlier != null && !earlier.equals(id))) {
                    return KeyedRows.collision("point " + id);
                }
            }
        }
        return null;
    }
}
