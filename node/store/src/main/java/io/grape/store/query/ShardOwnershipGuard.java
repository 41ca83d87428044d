package io.grape.store.query;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCoverage;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.ownership.ReadableShards;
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
     * shard. Sealed shards are still current, because no other group accepts writes to them until this group releases
     * them.
     *
     * @return {@code OK}, or {@code MIGRATING} if the result must be discarded
     */
    @HotPath
    ErrorCode end() {
        boolean unchanged = version == owned().ownershipVersion() && !OwnedShards.isChanging(version);
        return unchanged ? ErrorCode.OK : ErrorCode.MIGRATING;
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
