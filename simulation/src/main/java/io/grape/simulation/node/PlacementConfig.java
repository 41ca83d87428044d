package io.grape.simulation.node;

import io.grape.shards.replicas.ReplicaPlanner;

/**
 * The membership changes and replica placement of a run.
 *
 * @param joins number of nodes that join after bootstrap
 * @param leaves number of initial members to drain and remove
 * @param replicas replicas per group, {@link ReplicaPlanner#ALL_NODES} or {@link #FIXED_MEMBERS}
 * @param moves number of manual replica moves
 * @param transientNodes number of joining nodes that are drained and removed shortly afterwards
 * @param rebalances whether shards are rebalanced automatically
 * @param points number of additional points, which must be spread evenly over the nodes at the end of the run
 * @param layouts number of layouts in turn, starting with full copies and alternating with partitions; 0 for the automatic one
 */
public record PlacementConfig(
        int joins,
        int leaves,
        int replicas,
        int moves,
        int transientNodes,
        boolean rebalances,
        int points,
        int layouts) {
    /** Replica count that disables automatic placement, so that only the fault script changes membership. */
    public static final int FIXED_MEMBERS = -1;

    /** A configuration without joins, removals or automatic placement. */
    public static final PlacementConfig FIXED = new PlacementConfig(0, 0, FIXED_MEMBERS, 0, 0);

    /** Validates the parameters. */
    public PlacementConfig {
        if (joins < 0 || leaves < 0 || moves < 0 || replicas < FIXED_MEMBERS || replicas > 9) {
            throw new IllegalArgumentException("counts must not be negative and replicas must be -1 to 9: joins="
                    + joins + " leaves=" + leaves + " moves=" + moves + " replicas=" + replicas);
        }
        if (points < 0 || (points > 0 && !rebalances)) {
            throw new IllegalArgumentException("points must not be negative, and require --rebalance: " + points);
        }
        if (layouts < 0 || (layouts > 0 && !rebalances)) {
            throw new IllegalArgumentException("layouts must not be negative, and require --rebalance: " + layouts);
        }
        if (transientNodes < 0 || transientNodes > joins) {
            throw new IllegalArgumentException(
                    "transient nodes must be between 0 and the number of joins (" + joins + "): " + transientNodes);
        }
        if (replicas == FIXED_MEMBERS && (joins > 0 || leaves > 0 || moves > 0 || rebalances)) {
            throw new IllegalArgumentException(
                    "joins, leaves, replica moves and rebalancing require a replica count; set --replicas");
        }
    }

    /** Creates a configuration with the automatic layout. */
    public PlacementConfig(
            int joins, int leaves, int replicas, int moves, int transientNodes, boolean rebalances, int points) {
        this(joins, leaves, replicas, moves, transientNodes, rebalances, points, 0);
    }

    /** Creates a configuration without automatic rebalancing. */
    public PlacementConfig(int joins, int leaves, int replicas, int moves, int transientNodes) {
        this(joins, leaves, replicas, moves, transientNodes, false, 0);
    }

    /** Returns whether automatic replica placement is enabled. */
    public boolean isEnabled() {
        return replicas != FIXED_MEMBERS;
    }
}
