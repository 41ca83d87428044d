package io.grape.store.migration;

import io.grape.shards.migration.group.ChangeConsumer;
import io.grape.store.state.Catalog;
import org.jspecify.annotations.Nullable;

/** Gives copy rounds read access to the local replica of the source group. Thread-safe. */
public interface ShardSource {
    /** Returns the collections. */
    Catalog catalog();

    /** Visits the shard's points that changed after the given index. */
    void forEachChangeAfter(int shard, long index, ChangeConsumer consumer);

    /** Returns the encoded {@link SealedState} of a shard, or null if it is not sealed. */
    byte @Nullable [] sealedState(int shard);
}
