package io.grape.cluster.rebalance;

import io.grape.shards.planner.UnitStats;

/** What plans are made from besides the table. Any thread. */
public interface ClusterFigures {
    /** A node that has counted nothing. */
    static ClusterFigures none(int shards) {
        UnitStats unknown = UnitStats.unknown(shards);
        return new ClusterFigures() {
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

    /** Returns work and size of each shard as far as they are known here. */
    UnitStats stats();

    /** Returns how many groups that may own shards lack a replica now, as far as is known here. */
    int underReplicated();
}
