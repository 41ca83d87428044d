package io.grape.simulation;

import io.grape.simulation.node.Defect;
import io.grape.simulation.node.PlacementConfig;
import java.util.SplittableRandom;

/**
 * The parameters of a simulation run, apart from its seed.
 *
 * @param nodes number of initial cluster members
 * @param groups number of data groups, excluding the metadata group
 * @param shards number of shards, a power of two
 * @param migrations number of shard migrations to request
 * @param clients number of clients
 * @param faultDurationMs duration of the fault injection phase
 * @param defect deliberate defect to enable in every node
 * @param placement node joins, removals and replica placement
 */
public record SimulationConfig(
        int nodes,
        int groups,
        int shards,
        int migrations,
        int clients,
        int faultDurationMs,
        Defect defect,
        PlacementConfig placement) {
    /** Default number of shards. */
    public static final int DEFAULT_SHARDS = 64;

    private static final int MAX_NODES = 9;
    private static final int VARIED_SHARDS = 16;

    /** Validates the parameters. */
    public SimulationConfig {
        if (nodes < 2 || nodes > MAX_NODES || groups < 1 || groups > 1024) {
            throw new IllegalArgumentException(
                    "nodes must be 2 to 9 and groups 1 to 1024: nodes=" + nodes + " groups=" + groups);
        }
        if (clients < 1 || clients > 16 || faultDurationMs < 1) {
            throw new IllegalArgumentException("clients must be 1 to 16 and the fault duration positive: clients="
                    + clients + " durationMs=" + faultDurationMs);
        }
        if (Integer.bitCount(shards) != 1 || shards < 1 || shards > 16_384) {
            throw new IllegalArgumentException("shard count must be a power of two up to 16384: " + shards);
        }
        if (migrations < 0 || (migrations > 0 && groups < 2)) {
            throw new IllegalArgumentException(
                    "migration count must not be negative, and migrations require at least 2 groups: migrations="
                            + migrations + " groups=" + groups);
        }
        if (nodes + placement.joins() > MAX_NODES || placement.leaves() >= nodes) {
            throw new IllegalArgumentException(
                    "nodes plus joins must not exceed 9, and one initial member must remain: nodes=" + nodes + " joins="
                            + placement.joins() + " leaves=" + placement.leaves());
        }
    }

    /** Returns the simplest configuration: one data group, three clients, three seconds of faults and no migrations. */
    public static SimulationConfig of(int nodes) {
        return new SimulationConfig(nodes, 1, DEFAULT_SHARDS, 0, 3, 3_000, Defect.NONE, PlacementConfig.FIXED);
    }

    /**
     * Returns a copy whose cluster is chosen by a seed. Half of the seeds have one group, which is cheapest and gives
     * its log the most contention. A quarter migrate shards between groups, and a quarter also move replicas.
     * An eighth of the clusters with one group gain nodes, and divide it if these outnumber the replicas. In a twelfth
     * of the seeds, the operator chooses between full copies and partitions.
     */
    public SimulationConfig variedBy(long seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        int kind = random.nextInt(4);
        int nodeCount = random.nextInt(8) == 0 ? 5 : 3;
        int groupCount = kind < 2 ? 1 : random.nextInt(2, 4);
        PlacementConfig changes = PlacementConfig.FIXED;
        if (kind == 3) {
            int joins = random.nextInt(1, 3);
            nodeCount = random.nextInt(2, 4);
            changes = new PlacementConfig(
                    joins,
                    random.nextInt(3) / 2,
                    random.nextInt(2, 4),
                    random.nextInt(3),
                    random.nextInt(5) / 4,
                    random.nextBoolean(),
                    0);
        } else if (kind == 1 && random.nextInt(4) == 0) {
            nodeCount = random.nextInt(2, 4);
            changes = new PlacementConfig(random.nextInt(1, 3), random.nextInt(2), 3, 0, 0, true, 0);
        } else if (kind == 0 && random.nextInt(3) == 0) {
            groupCount = random.nextInt(3) == 0 ? 3 : 1;
            nodeCount = 3;
            int joins = random.nextInt(1, 3);
            int replicaMoves = random.nextInt(4) / 3;
            changes = new PlacementConfig(
                    joins, random.nextInt(2), 3, replicaMoves, random.nextInt(5) / 4, true, 0, random.nextInt(1, 4));
        }
        int moves = groupCount == 1 ? 0 : random.nextInt(1, 7);
        return new SimulationConfig(
                nodeCount, groupCount, VARIED_SHARDS, moves, clients, faultDurationMs, defect, changes);
    }

    /** Returns the total number of nodes, including those that join later. */
    public int totalNodes() {
        return nodes + placement.joins();
    }

    /**
     * Returns the maximum number of data groups. With one group per node, each joining node adds a group. One group on
     * no more nodes than replicas is a node's default, and grows as in production.
     */
    public int groupCapacity() {
        boolean isDefault = groups == 1 && nodes <= placement.replicas();
        boolean grows = placement.joins() > 0 && (groups == nodes || isDefault);
        return grows || placement.layouts() > 0 ? totalNodes() : groups;
    }

    /** Returns a copy with the given defect. */
    public SimulationConfig with(Defect newDefect) {
        return new SimulationConfig(nodes, groups, shards, migrations, clients, faultDurationMs, newDefect, placement);
    }

    /** Returns a copy with the given placement configuration. */
    public SimulationConfig with(PlacementConfig newPlacement) {
        return new SimulationConfig(nodes, groups, shards, migrations, clients, faultDurationMs, defect, newPlacement);
    }

    /** Returns a copy with the given number of data groups. */
    public SimulationConfig withGroups(int count) {
        return new SimulationConfig(nodes, count, shards, migrations, clients, faultDurationMs, defect, placement);
    }

    /** Returns a copy with the given numbers of migrations and shards. */
    public SimulationConfig withMigrations(int count, int shardCount) {
        return new SimulationConfig(nodes, groups, shardCount, count, clients, faultDurationMs, defect, placement);
    }

    /** Returns a copy with the given fault injection duration. */
    public SimulationConfig withFaultDurationMs(int durationMs) {
        return new SimulationConfig(nodes, groups, shards, migrations, clients, durationMs, defect, placement);
    }
}
