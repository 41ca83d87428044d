package io.grape.node.config;

import io.grape.shards.replicas.ReplicaTable;
import io.grape.shards.table.NodeSpec;
import java.util.Map;

/**
 * Replica placement settings. The current metadata leader's values apply, so they should match on all nodes.
 *
 * @param replicas replication factor, or {@link #EVERY_NODE}
 * @param maxGroups maximum number of data groups when one is created per node
 * @param replaceAfterSeconds time after which an unreachable node is drained, or 0 to disable automatic drains
 * @param nodeSpecs the nodes that have a zone or a weight, by id; any other node is its own failure domain and has
 *     weight 1
 */
public record PlacementSettings(
        int replicas, int maxGroups, int replaceAfterSeconds, Map<Integer, NodeSpec> nodeSpecs) {
    /** Replicates every group to every node, up to nine replicas. */
    public static final int EVERY_NODE = 0;

    private static final int MAX_GROUPS = 64;
    private static final int MIN_REPLACE_AFTER_SECONDS = 10;

    /** Validates the settings. */
    public PlacementSettings {
        nodeSpecs = Map.copyOf(nodeSpecs);
        if (replicas < 0 || replicas > ReplicaTable.MAX_VOTERS) {
            throw NodeConfig.invalid("cluster.replicas: " + replicas + " must be between 0 and 9");
        }
        if (maxGroups < 1 || maxGroups > MAX_GROUPS) {
            throw NodeConfig.invalid("cluster.max-groups: " + maxGroups + " must be between 1 and 64");
        }
        if (replaceAfterSeconds != 0 && replaceAfterSeconds < MIN_REPLACE_AFTER_SECONDS) {
            throw NodeConfig.invalid("cluster.replace-after-s: " + replaceAfterSeconds
                    + " must be 0 (disabled) or at least 10, so that a restart does not trigger a drain");
        }
    }

    /** Returns the defaults: full replication, at most nine groups and no automatic drains. */
    public static PlacementSettings defaults() {
        return new PlacementSettings(EVERY_NODE, ReplicaTable.MAX_VOTERS, 0, Map.of());
    }
}
