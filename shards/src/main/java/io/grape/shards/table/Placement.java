package io.grape.shards.table;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An immutable assignment of replicas and leaders to nodes. Each unit (shard or group) has one slot per replica:
 *
 * <pre>
 * slot 0        node id of the leader
 * slot 1..RF-1  node ids of the followers, in any order
 * </pre>
 *
 * <p>A slot is {@link #VACANT} if no node is available or none has been assigned yet.
 */
public final class Placement {
    /** Marks a slot with no assigned node. */
    public static final int VACANT = -1;

    private final int replicationFactor;
    private final int[] slots;

    /**
     * Creates a placement from a copy of {@code slots}.
     *
     * @param replicationFactor number of slots per unit
     * @param slots node ids in row-major order, one row per unit
     */
    public Placement(int replicationFactor, int[] slots) {
        if (replicationFactor < 1 || slots.length % replicationFactor != 0) {
            throw new IllegalArgumentException(
                    "slot count " + slots.length + " is invalid for replication factor " + replicationFactor);
        }
        this.replicationFactor = replicationFactor;
        this.slots = slots.clone();
    }

    /** Creates a placement from the nodes of each unit, leader first. Those beyond the replication factor are left out. */
    public static Placement of(int replicationFactor, List<List<Integer>> nodesByUnit) {
        int[] slots = new int[nodesByUnit.size() * replicationFactor];
        for (int index = 0; index < slots.length; index++) {
            List<Integer> nodes = nodesByUnit.get(index / replicationFactor);
            int slot = index % replicationFactor;
            slots[index] = slot < nodes.size() ? nodes.get(slot) : VACANT;
        }
        return new Placement(replicationFactor, slots);
    }

    /** Returns the number of units. */
    public int unitCount() {
        return slots.length / replicationFactor;
    }

    /** Returns the number of slots per unit. */
    public int replicationFactor() {
        return replicationFactor;
    }

    /** Returns the node in a slot, or {@link #VACANT}. */
    public int node(int unit, int slot) {
        return slots[unit * replicationFactor + slot];
    }

    /** Returns the leader of a unit, or {@link #VACANT}. */
    public int leader(int unit) {
        return node(unit, 0);
    }

    /** Returns the nodes that have a replica of a unit, in the order of their slots. */
    public IntStream nodesOf(int unit) {
        return IntStream.range(0, replicationFactor)
                .map(slot -> node(unit, slot))
                .filter(node -> node != VACANT);
    }

    /** Returns whether a node has a replica of a unit. */
    public boolean hasReplica(int unit, int nodeId) {
        for (int slot = 0; slot < replicationFactor; slot++) {
            if (node(unit, slot) == nodeId) {
                return true;
            }
        }
        return false;
    }

    /** Returns a copy of the slots in row-major order. */
    public int[] slots() {
        return slots.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Placement that
                && replicationFactor == that.replicationFactor
                && Arrays.equals(slots, that.slots);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(slots);
    }
}
