package io.grape.store.query;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCover;
import io.grape.store.group.AnsweredShards;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.OwnedShards;
import org.agrona.DirectBuffer;

/**
 * Captures the shards that a collection-wide read covers, and detects ownership changes during the read. Confined to
 * the query thread.
 */
final class CoverPin {
    private HostedGroup group;
    private long version;
    private AnsweredShards answered = AnsweredShards.NONE;

    CoverPin(HostedGroup any) {
        this.group = any;
    }

    /** Captures the group's shard ownership. Call before reading any of its state. */
    @HotPath
    void begin(HostedGroup answering) {
        group = answering;
        version = version();
        answered = newest();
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
        boolean isSame = version == version() && !OwnedShards.isChanging(version);
        return isSame ? ErrorCode.OK : ErrorCode.MIGRATING;
    }

    /** Adds completed searches to the group's load counters. */
    @HotPath
    void searched(int count) {
        if (group.state().commands() instanceof OwnedShards owned) {
            owned.counters().searched(count);
        }
    }

    /** Returns the shards that the read covers. */
    @HotPath
    ShardCover cover() {
        return answered.cover();
    }

    /** Returns the 2-byte ids of the shards known to have been sealed ever since {@link #begin}. */
    @HotPath
    @SuppressWarnings("ReferenceEquality") // every change creates a new instance
    DirectBuffer sealed() {
        return answered == newest() ? answered.sealed() : AnsweredShards.NONE.sealed();
    }

    @HotPath
    private AnsweredShards newest() {
        return group.state().commands() instanceof OwnedShards owned ? owned.answered() : AnsweredShards.NONE;
    }

    @HotPath
    private long version() {
        return group.state().commands() instanceof OwnedShards owned ? owned.coverVersion() : 0;
    }
}
