package io.grape.node.config;

import io.grape.codecs.GrapeException;
import io.grape.common.config.Setting;
import io.grape.common.config.Setting.OnJoin;
import io.grape.common.config.Settings;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaPlanner;

/**
 * Sharding and replica placement settings. The shard and group settings are fixed at bootstrap and must match on all
 * nodes.
 *
 * @param placement replica placement settings
 */
public record GroupSettings(
        @Setting(
                key = "cluster.shards",
                defaultValue = "" + ShardTable.DEFAULT_SHARD_COUNT,
                syntax = "power of two",
                onJoin = OnJoin.ASSIGNED,
                description = "Number of shards, at most " + ShardTable.MAX_SHARD_COUNT
                        + "; fixed at bootstrap and must match on all nodes")
        int shards,

        @Setting(
                key = "cluster.groups",
                defaultValue = "0",
                syntax = "integer or per-node",
                onJoin = OnJoin.ASSIGNED,
                description = "Number of data groups, fixed at bootstrap; 0 keeps one until the cluster is "
                        + "partitioned, and then one per node; per-node creates the cluster partitioned")
        int groups,

        @Setting(
                key = "cluster.initial-groups",
                defaultValue = "0",
                onJoin = OnJoin.ASSIGNED,
                description =
                        "Number of data groups at bootstrap, unless cluster.groups fixes it; 0 means one, or one "
                                + "per initial member if they outnumber cluster.replicas. A cluster with several groups is partitioned")
        int initialGroups,

        PlacementSettings placement) {
    /** Keeps one data group until the cluster is partitioned, and then one per node. */
    public static final int AUTOMATIC = 0;

    /** Creates one data group per initial member, and another for each node that joins. */
    public static final int ONE_PER_NODE = Integer.MIN_VALUE;

    /** How a configuration file spells {@link #ONE_PER_NODE}. */
    static final String ONE_PER_NODE_NAME = "per-node";

    /** Validates the settings. */
    public GroupSettings {
        try {
            ShardTable.requireShardCount(shards);
        } catch (GrapeException ex) {
            throw NodeConfig.invalid("cluster.shards: " + ex.getMessage());
        }
        if (groups != ONE_PER_NODE && (groups < 0 || groups > shards)) {
            throw NodeConfig.invalid("cluster.groups: " + groups + " must be between 0 and the shard count, " + shards);
        }
        if (initialGroups < 0 || initialGroups > shards) {
            throw NodeConfig.invalid(
                    "cluster.initial-groups: " + initialGroups + " must be between 0 and the shard count, " + shards);
        }
    }

    /** Returns a copy with the given number of initial groups. */
    public GroupSettings withInitialGroups(int count) {
        return new GroupSettings(shards, groups, count, placement);
    }

    /** Returns whether the number of data groups never changes. */
    public boolean isFixed() {
        return groups > 0;
    }

    /** Returns the layout of a new cluster. */
    public Layout initialLayout() {
        if (groups == ONE_PER_NODE) {
            return Layout.PARTITIONED;
        }
        if (isFixed()) {
            return Layout.FIXED;
        }
        return placement.autoPartition() ? Layout.AUTOMATIC : Layout.FULL_COPIES;
    }

    int groupsAtBootstrap(int members) {
        if (isFixed()) {
            return groups;
        }
        if (initialGroups > 0) {
            return initialGroups;
        }
        boolean isPerNode = groups == ONE_PER_NODE || ReplicaPlanner.outnumberReplicas(members, placement.replicas());
        return isPerNode ? Math.min(members, shards) : 1;
    }

    /** Returns the defaults. */
    public static GroupSettings defaults() {
        return Settings.defaults(GroupSettings.class, PlacementSettings.defaults());
    }
}
