package io.grape.cluster.migration;

import io.grape.shards.migration.group.ShardChanges;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.migration.ShardSource;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.storage.CollectionStore;
import org.jspecify.annotations.Nullable;

/** Exposes a local replica as the source of a shard migration. */
record GroupSource(HostedGroup group, OwnedShards shards) implements ShardSource {
    @Override
    public Catalog<Collection> catalog() {
        return group.data().catalog();
    }

    @Override
    public ShardChanges changesAfter(int shard, long index) {
        return shards.changesAfter(shard, index);
    }

    @Override
    public @Nullable CollectionStore spillStore(int spillId) {
        return shards.spillStore(spillId);
    }

    @Override
    public byte @Nullable [] sealedState(int shard) {
        return shards.sealedState(shard);
    }
}
