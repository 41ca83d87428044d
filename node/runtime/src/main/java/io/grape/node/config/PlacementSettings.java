package io.grape.node.config;

import io.grape.shards.replicas.ReplicaTable;
import io.grape.shards.table.NodeSpec;
import java.util.Map;

/**
 * Where replicas stand. The leader of group 0 goes by its own settings, so they should be equal on all nodes.
 *
 * @param replicas            of each group, or {@link #EVERY_NODE}
 * @param maxGroups           most data groups that a cluster with a group for each node may come to have
 * @param replaceAfterSeconds after which the replicas of a node that is not heard go elsewhere; 0 for never
 * @param special             nodes with a zone or a weight, by their ids; another one shares its fate with no other and has weight 1
 */
public record PlacementSettings(int replicas, int maxGroups, int replaceAfterSeconds, Map<Integer, NodeSpec> special) {
    /** Every node holds every group, up to nine. */
    public static final int EVERY_NODE = 0;

    private static final int MOST_GROUPS = 64;
    private static final int LEAST_SECONDS = 10;

    /** Checks the values. */
    public PlacementSettings {
        special = Map.copyOf(special);
        if (replicas < 0 || replicas > ReplicaTable.MAX_VOTERS) {
            throw NodeConfig.invalid("cluster.replicas: " + replicas + " is not within 0 to 9");
        }
        if (maxGroups < 1 || maxGroups > MOST_GROUPS) {
            throw NodeConfig.invalid("cluster.max-groups: " + maxGroups + " is not within 1 to 64");
        }
        if (replaceAfterSeconds != 0 && replaceAfterSeconds < LEAST_SECONDS) {
            throw NodeConfig.invalid(
                    "cluster.replace-after-s: must be 0, for never, or at least 10: a node that starts again is not down");
        }
    }

    /** Returns every group on every node, at most nine groups, and nobody replaced without being asked. */
    public static PlacementSettings defaults() {
        return new PlacementSettings(EVERY_NODE, ReplicaTable.MAX_VOTERS, 0, Map.of());
    }
}
