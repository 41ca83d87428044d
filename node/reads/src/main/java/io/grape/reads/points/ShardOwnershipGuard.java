package io.grape.reads.points;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.index.HiddenShards;
import io.grape.engine.index.VisibleRows;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCoverage;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.ownership.ReadableShards;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Captures the shards that a collection-wide read covers, and detects ownership changes during the read. Confined to
 * the query thread.
 */
final class ShardOwnershipGuard {
    private @Nullable OwnedShards owned;
    private long version;
    private ReadableShards readable = ReadableShards.NONE;

    /** Captures the group's shard ownership. Call before reading any of its state. */
    @HotPath
    void begin(HostedGroup target) {
        owned = target.data().shards();
        version = owned().ownershipVersion();
        readable = owned().readableShards();
    }

    /**
     * Checks that ownership has not changed since {@link #begin}; otherwise the result may include only part of a
     * shard, or rows that were hidden too late. Call it as soon as the read snapshot has begun. Sealed shards are still
     * current, because no other group accepts writes to them until this group releases them.
     *
     * @return {@code OK}, or {@code MIGRATING} if the result must be discarded
     */
    @HotPath
    @SuppressWarnings("ReferenceEquality") // also detects a change that has been undone
    ErrorCode end() {
        boolean unchanged = readable == owned().readableShards()
                && version == owned().ownershipVersion()
                && !OwnedShards.isChanging(version);
        return unchanged ? ErrorCode.OK : ErrorCode.MIGRATING;
    }

    /** Returns the shards whose rows the read must not see. */
    HiddenShards hidden(Collection collection) {
        return new HiddenShards(collection.id(), owned().shardCount(), readable.hidden());
    }

    /** Returns the visible rows of a snapshot that began between {@link #begin} and a successful {@link #end}. */
    VisibleRows visibleRows(Collection collection, StoreView view, WorkMeter meter) {
        return collection.store().payloadIndex().visibleRows(view, collection.schema(), hidden(collection), meter);
    }

    /** Returns the filter of a search of the {@link #visibleRows}. Allocates only while a shard is hidden. */
    @HotPath
    @Nullable
    RowFilter searchFilter(Collection collection, StoreView view, WorkMeter meter) {
        return readable.hidden().isEmpty()
                ? null
                : visibleRows(collection, view, meter).searchFilter();
    }

    /** Adds completed searches to the group's load counters. */
    @HotPath
    void recordSearches(int count) {
        owned().counters().recordSearches(count);
    }

    /** Returns the shards that the read covers. */
    @HotPath
    ShardCoverage coverage() {
        return readable.coverage();
    }

    /** Returns the group's share of a collection, or 1 if it has shard keys and so may have all results in one group. */
    @HotPath
    double share(CollectionSchema schema) {
        return schema.sharding() == Sharding.BY_KEY ? 1 : (double) coverage().count() / owned().shardCount();
    }

    /** Returns the 2-byte ids of the shards known to have been sealed ever since {@link #begin}. */
    @HotPath
    @SuppressWarnings("ReferenceEquality") // every change creates a new instance
    DirectBuffer sealedShards() {
        return readable == owned().readableShards() ? readable.sealed() : ReadableShards.NONE.sealed();
    }

    @HotPath
    private OwnedShards owned() {
        return Objects.requireNonNull(owned, "begin() has not been called");
    }
}
