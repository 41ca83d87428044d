package io.grape.gateway.core;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.json.Input;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateRequests;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.Sharding;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Qdrant's operations on shard keys, with requests and results in their REST form. Blocking and thread-safe. */
public final class ShardKeyOperations {
    private ShardKeyOperations() {}

    /** Lists the keys. The result has no members if the collection is sharded by id. */
    public static JsonNode list(CollectionClient collection) {
        List<ShardKey> keys = collection.shardKeys();
        if (keys.isEmpty() && collection.describe().schema().sharding() == Sharding.BY_ID) {
            return Trees.object();
        }
        return Trees.object("shard_keys", Trees.array(keys, key -> Trees.object("key", ShardKeyCodec.encodeKey(key))));
    }

    /** Creates a key. Its hash decides where it is stored, so the options for placing it are only validated. */
    public static void create(GrapeClient client, CollectionClient collection, Input request) {
        ShardKey key = ShardKeyCodec.key(request.get("shard_key"));
        UpdateRequests.rejectUnknown(
                request, "shard_key", "shards_number", "replication_factor", "placement", "initial_state");
        for (String name : List.of("shards_number", "replication_factor")) {
            Input count = request.get(name);
            count.require(count.or(1L, Input::integer) >= 1, "at least 1");
        }
        Input state = request.get("initial_state");
        state.require(state.or("Active", Input::string).matches("[Aa]ctive|[Pp]artial"), "Active or Partial");
        if (request.has("placement")) {
            List<Integer> nodes = request.get("placement").list(Input::count);
            request.get("placement")
                    .require(
                            !nodes.isEmpty() && client.memberIds().containsAll(nodes),
                            "one or more of the nodes " + client.memberIds());
        }
        collection.createShardKey(key);
    }

    /** Deletes a key and its points. Other members are rejected, because they may be meant to restrict the deletion. */
    public static void delete(CollectionClient collection, Input request) {
        ShardKey key = ShardKeyCodec.key(request.get("shard_key"));
        UpdateRequests.rejectUnknown(request, "shard_key");
        collection.deleteShardKey(key);
    }
}
