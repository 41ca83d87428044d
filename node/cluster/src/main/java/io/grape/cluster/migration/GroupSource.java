package io.grape.cluster.migration;

import io.grape.shards.migration.group.ChangeConsumer;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.OwnedShards;
import io.grape.store.migration.ShardSource;
import io.grape.store.state.Catalog;
import org.jspecify.annotations.Nullable;

/** Exposes a local replica as the source of a shard migration. */
record GroupSource(HostedGroup group, OwnedShards shards) implements ShardSource {
    @Override
    public Catalog catalog() {
        return group.state().catalog();
    }

    @Override
    public void forEachChangeAfter(int shard, long index, ChangeConsumer consumer) {
        shards.forEachChangeAfter(shard, index, consumer);
    }

    @Override
    public byte @Nullable [] sealedState(int shard) {
        return shards.sealedState(shard);
    }
}
