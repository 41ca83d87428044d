package io.grape.cli;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.shards.ShardTable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The shard key with the most points in a shard. Nodes measure only shards, so the CLI counts the keys of one on demand. */
record LargestKey(int shard, String collection, ShardKey key, long points) {

    /** Returns the largest key of each of the shards that has one. */
    static List<LargestKey> of(GrapeClient client, List<Integer> shards) {
        if (shards.isEmpty()) {
            return List.of();
        }
        ShardTable table = client.shards().table();
        Map<Integer, LargestKey> largest = new TreeMap<>();
        for (CollectionInfo info : client.listCollections()) {
            CollectionClient collection = client.collection(info);
            for (ShardKey key : collection.shardKeys()) {
                PointId id = new StoredIds(key).keyRecord();
                int shard = table.shardOf(info.id(), id.high(), id.low());
                if (shards.contains(shard)) {
                    long points = collection.withShardKey(key).count().points();
                    largest.merge(
                            shard,
                            new LargestKey(shard, info.name(), key, points),
                            (a, b) -> b.points > a.points ? b : a);
                }
            }
        }
        return List.copyOf(largest.values());
    }

    String describe() {
        return String.format(
                Locale.ROOT,
                "The largest key of shard %d is %s in collection '%s', with %,d points.",
                shard,
                key,
                collection,
                points);
    }
}
