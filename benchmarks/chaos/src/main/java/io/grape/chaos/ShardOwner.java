package io.grape.chaos;

import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.shards.ShardTable;
import io.grape.simulation.linearizability.history.Outcome;
import io.grape.store.ownership.OwnedShards;

/**
 * The owner of a point's shard according to a client, captured before a request. It converts log indexes to point
 * versions, which stay ordered when rebalancing migrates the shard.
 */
record ShardOwner(GrapeClient client, int shard, int groupId, long epoch) {
    static ShardOwner of(GrapeClient client, CollectionInfo collection, long key) {
        ShardTable table = client.shards().table();
        int shard = table.shardOf(collection.id(), 0, key);
        return new ShardOwner(client, shard, table.groupOf(shard), table.shardEpoch(shard));
    }

    long versionAt(long index) {
        return OwnedShards.versionOf(epoch, index);
    }

    /** Converts a response's position, or returns {@link Outcome#NOT_REPORTED} if the shard has migrated meanwhile. */
    long versionAt(Position position) {
        return position.groupId() == groupId && client.shards().table().shardEpoch(shard) == epoch
                ? versionAt(position.index())
                : Outcome.NOT_REPORTED;
    }
}
