package io.grape.node.config;

import io.grape.common.config.Setting;
import io.grape.common.config.Setting.OnJoin;
import io.grape.common.config.Settings;
import io.grape.shards.replicas.ReplicaTable;
import io.grape.shards.table.NodeSpec;

/** Replica placement settings. Except for the zone and weight, the metadata leader's values apply. */
public record PlacementSettings(
        @Setting(
                key = "cluster.replicas",
                defaultValue = "3",
                min = 0,
                max = ReplicaTable.MAX_VOTERS,
                onJoin = OnJoin.COPIED,
                description = "Voting replicas of each data group, or the node count if that is smaller; 0 makes every "
                        + "node vote, up to nine")
        int replicas,

        @Setting(
                key = "cluster.replace-after-s",
                defaultValue = "600",
                onJoin = OnJoin.COPIED,
                description = "Drain a node that is unreachable for this long, at least 10 s, if other nodes can host "
                        + "its replicas; 0 disables automatic drains")
        int replaceAfterSeconds,

        @Setting(
                key = "node.zone",
                defaultValue = "",
                syntax = "name",
                description = "Failure domain of this node, such as a rack or data centre; replicas are spread across "
                        + "zones")
        String zone,

        @Setting(
                key = "node.weight",
                defaultValue = "1",
                syntax = "number",
                description = "Relative capacity of this node, at most 100; replicas are assigned in proportion")
        double weight,

        @Setting(
                key = "cluster.auto-partition",
                defaultValue = "false",
                onJoin = OnJoin.COPIED,
                description =
                        "Create the cluster so that it partitions itself as soon as its nodes outnumber cluster.replicas, "
                                + "instead of giving each a full copy; no effect on an existing cluster")
        boolean autoPartition) {
    /** Replicates every group to every node, up to nine replicas. */
    public static final int EVERY_NODE = 0;

    private static final int MIN_REPLACE_AFTER_SECONDS = 10;

    /** Validates the settings. */
    public PlacementSettings {
        String problem = NodeSpec.validate(weight, zone);
        if (problem != null) {
            throw NodeConfig.invalid(problem);
        }
        if (replaceAfterSeconds != 0 && replaceAfterSeconds < MIN_REPLACE_AFTER_SECONDS) {
            throw NodeConfig.invalid("cluster.replace-after-s: " + replaceAfterSeconds
                    + " must be 0 (disabled) or at least 10, so that a restart does not trigger a drain");
        }
    }

    /** Returns the defaults. */
    public static PlacementSettings defaults() {
        return Settings.defaults(PlacementSettings.class);
    }
}
