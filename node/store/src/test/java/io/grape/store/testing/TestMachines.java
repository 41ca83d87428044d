package io.grape.store.testing;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.state.StateLimits;
import io.grape.store.storage.StoreFactory;
import java.util.List;

/** Creates the state machines of data groups that own the only shard of their cluster. */
public final class TestMachines {
    private TestMachines() {}

    public static DataStateMachine data(StoreFactory stores, Replies replies, int maxClients, int maxCollections) {
        var shards = new OwnedShards(1, ShardTable.of(1, new ShardGroup(1, ShardGroup.NO_LEADER, List.of(1))));
        return new DataStateMachine(stores, replies, new StateLimits(maxClients, maxCollections), shards);
    }
}
