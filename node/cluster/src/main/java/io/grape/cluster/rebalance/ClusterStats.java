package io.grape.cluster.rebalance;

import io.grape.shards.planner.UnitStats;

/** The statistics that the rebalance planner uses in addition to the shard table. Implementations are thread-safe. */
public interface ClusterStats {
    /** Returns an instance with no measurements. */
    static ClusterStats none(int shards) {
        UnitStats unknown = UnitStats.unknown(shards);
        return new ClusterStats() {
            @Override
            public UnitStats stats() {
                return unknown;
            }

            @Override
            public int underReplicated() {
                return 0;
            }
        };
    }

    /** Returns the load and size of each shard, as measured by or reported to this node. */
    UnitStats stats();

    /** Returns the number of data groups with a replica that appears unavailable to this node. */
    int underReplicated();
}
