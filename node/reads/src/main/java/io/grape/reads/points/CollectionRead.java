package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.Expiry;
import io.grape.engine.index.HiddenShards;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.model.schema.CollectionSchema;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.StoreReaderCache;
import io.grape.store.request.Rejections;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives a read its collection and a snapshot that matches the group's shards, whichever message it came in. Call
 * {@link #find}, decide which shards to read, and then call {@link #begin} and {@link #end}.
 *
 * <p>Confined to the query thread. Allocates only on the first read of a collection.
 */
final class CollectionRead {
    private final QueryContext context;
    private final StoreReaderCache<StoreView> views;
    private final ShardOwnershipGuard ownership = new ShardOwnershipGuard();
    private @Nullable Collection collection;
    private @Nullable StoreView view;
    private int groupId;
    private long index;
    private int featureVersion;
    private long timeMs;
    private boolean isSearch;

    CollectionRead(QueryContext context) {
        this.context = context;
        this.views = new StoreReaderCache<>(context.groups(), CollectionStore::newView, StoreView::close);
    }

    /** Looks the request's collection up, and returns {@code OK} if it exists under the requested name. */
    @HotPath
    ErrorCode find(RequestView request, HostedGroup group) {
        // Begin before the lookup, because a snapshot installation replaces both the shards and the store.
        ownership.begin(group);
        Collection found = group.data().catalog().live(request.collectionId());
        if (found == null) {
            return context.missingCollectionError(request, group);
        }
        collection = found;
        groupId = group.groupId();
        index = group.appliedIndex().getAsLong();
        featureVersion = group.data().featureVersion();
        if (found.schema().expiryField() != null) {
            timeMs = context.expiryClock().time();
            if (timeMs == Expiry.NO_TIME) {
                return Rejections.unknownTime(request);
            }
        }
        return found.matchesName(request.nameHash()) ? ErrorCode.OK : ErrorCode.STALE_CATALOG;
    }

    /**
     * Pins the snapshot, after which a migration cannot change the result, however long the read takes.
     *
     * @return {@code OK}, or {@code MIGRATING} if the group's shards have changed since {@link #find}
     */
    @HotPath
    ErrorCode begin() {
        view = views.get(groupId, collection()).begin();
        return ownership.end();
    }

    /** Counts the read as search load, which throttles background work, until it ends. */
    @HotPath
    void countAsSearch() {
        isSearch = true;
        context.counters().increment(QueryCounter.STARTED_SEARCHES);
    }

    /** Releases the snapshot, if one was pinned. */
    @HotPath
    void end(ReadMeter meter) {
        StoreView pinned = view;
        view = null;
        collection = null;
        if (isSearch) {
            isSearch = false;
            context.counters().increment(QueryCounter.ENDED_SEARCHES);
        }
        if (pinned != null) {
            meter.trace().addRowsRead(pinned.rowsRead());
            pinned.end();
        }
    }

    /** Opens a searcher that evaluates filters on the visible rows of the snapshot. */
    PayloadSearcher searcher(ReadMeter meter) {
        return searchers().apply(view(), meter).at(timeMs);
    }

    /** Returns a thread-safe means to open a searcher on any view of the snapshot, which still sees expired points. */
    BiFunction<StoreView, WorkMeter, PayloadSearcher> searchers() {
        Collection target = collection();
        StoreIndex index = target.store().payloadIndex();
        CollectionSchema schema = target.schema();
        int version = featureVersion;
        HiddenShards hidden = ownership.hidden(target);
        return (rows, meter) -> index.searcher(rows, schema, version, hidden, meter);
    }

    /** Returns the time by which points have expired, if the collection has an expiry field. */
    long timeMs() {
        return timeMs;
    }

    /** Returns the test for the points that a read by id must treat as absent. */
    @HotPath
    Expiry expiry() {
        return Expiry.at(collection().schema(), timeMs);
    }

    @HotPath
    Collection collection() {
        return Objects.requireNonNull(collection);
    }

    @HotPath
    StoreView view() {
        return Objects.requireNonNull(view);
    }

    ShardOwnershipGuard ownership() {
        return ownership;
    }

    int groupId() {
        return groupId;
    }

    /** Returns a log index that the snapshot includes. */
    long index() {
        return index;
    }
}
