package io.grape.store.query;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCoverage;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.ownership.ReadableShards;
import org.agrona.DirectBuffer;

/**
 * Captures the shards that a collection-wide read covers, and detects ownership changes during the read. Confined to
 * the query thread.
 */
final class ShardOwnershipGuard {
    private HostedGroup group;
    private long version;
    private ReadableShards readable = ReadableShards.NONE;

    ShardOwnershipGuard(HostedGroup initialGroup) {
        this.group = initialGroup;
    }

    /** Captures the group's shard ownership. Call before reading any of its state. */
    @HotPath
    void begin(HostedGroup target) {
        group = target;
        version = version();
        readable = currentShards();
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
        boolean unchanged = version == version() && !OwnedShards.isChanging(version);
        return unchanged ? ErrorCode.OK : ErrorCode.MIGRATING;
    }

    /** Adds completed searches to the group's load counters. */
    @HotPath
    void recordSearches(int count) {
        if (group.state().commands() instanceof OwnedShards owned) {
            owned.counters().recordSearches(count);
        }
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
        return readable == currentShards() ? readable.sealed() : ReadableShards.NONE.sealed();
    }

    @HotPath
    private ReadableShards currentShards() {
        return group.state().commands() instanceof OwnedShards owned ? owned.readableShards() : ReadableShards.NONE;
    }

    @HotPath
    private long version() {
        return group.state().commands() instanceof OwnedShards owned ? owned.ownershipVersion() : 0;
    }
}
