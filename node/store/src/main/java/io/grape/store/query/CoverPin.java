package io.grape.store.query;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCover;
import io.grape.store.group.AnsweredShards;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.OwnedShards;
import org.agrona.DirectBuffer;

/**
 * The shards that an answer about a whole collection is of, if none came or went while it was made. Thread: the query agent's.
 */
final class CoverPin {
    private HostedGroup group;
    private long version;
    private AnsweredShards answered = AnsweredShards.NONE;

    CoverPin(HostedGroup any) {
        this.group = any;
    }

    /** Notes what the group owns; before anything of it is read. */
    @HotPath
    void begin(HostedGroup answering) {
        group = answering;
        version = version();
        answered = newest();
    }

    /**
     * Says whether what was read since {@link #begin} is an answer: rows of a shard that came or went meanwhile may be in it or not.
     * Those of a sealed shard are the newest as long as this group owns it, for nobody else takes writes until it has let go.
     *
     * @return OK or MIGRATING
     */
    @HotPath
    ErrorCode end() {
        boolean isSame = version == version() && !OwnedShards.isChanging(version);
        return isSame ? ErrorCode.OK : ErrorCode.MIGRATING;
    }

    /** Counts searches that were answered. */
    @HotPath
    void searched(int count) {
        if (group.state().commands() instanceof OwnedShards owned) {
            owned.counters().searched(count);
        }
    }

    /** Returns the shards. */
    @HotPath
    ShardCover cover() {
        return answered.cover();
    }

    /** Returns the numbers of those that nobody has been able to write to since {@link #begin}, 2 bytes each. */
    @HotPath
    @SuppressWarnings("ReferenceEquality") // the same, or one that came later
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
