package io.grape.store.migration;

import io.grape.shards.migration.group.ShardChanges;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.CollectionStore;
import org.jspecify.annotations.Nullable;

/** Gives copy rounds read access to the local replica of the source group. Thread-safe. */
public interface ShardSource {
    /** Returns the collections. */
    Catalog<Collection> catalog();

    /** Returns the shard's points that changed after the given index. */
    ShardChanges changesAfter(int shard, long index);

    /** Returns the store of a {@link ShardChanges#spillId}, or null if it has been discarded. */
    @Nullable
    CollectionStore spillStore(int spillId);

    /** Returns the encoded {@link SealedState} of a shard, or null if it is not sealed. */
    byte @Nullable [] sealedState(int shard);
}
