package io.grape.shards.planner;

import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The planner's working copy of a placement, with per-node replica counts. Slots hold topology indexes instead of
 * node ids.
 *
 * <p>Not thread-safe; used for a single plan.
 */
final class MutablePlacement {
    static final int NONE = -1;

    private final Topology topology;
    private final int replicationFactor;
    private final int units;
    private final int zoneLimit;
    private final int[] slots;
    private final int[] replicaCounts;
    private final int[] originalSlots;
    private final int[] allUnits;

    MutablePlacement(Topology topology, Placement placement) {
        this.topology = topology;
        this.replicationFactor = placement.replicationFactor();
        this.units = placement.unitCount();
        this.zoneLimit = topology.zoneLimit(replicationFactor);
        this.slots = new int[units * replicationFactor];
        this.replicaCounts = new int[topology.size()];
        Arrays.fill(slots, NONE);
        for (int unit = 0; unit < units; unit++) {
            for (int slot = 0; slot < replicationFactor; slot++) {
                int nodeIndex = topology.indexOf(placement.node(unit, slot));
                // Leave the slot vacant if the node was removed, is a duplicate or would exceed the zone limit.
                if (nodeIndex >= 0 && canPlace(unit, NONE, nodeIndex)) {
                    set(unit, slot, nodeIndex);
                }
            }
        }
        this.originalSlots = slots.clone();
        this.allUnits = IntStream.range(0, units).toArray();
    }

    int unitCount() {
        return units;
    }

    int replicationFactor() {
        return replicationFactor;
    }

    int node(int unit, int slot) {
        return slots[unit * replicationFactor + slot];
    }

    int replicaCount(int node) {
        return replicaCounts[node];
    }

    int[] replicaCounts() {
        return replicaCounts.clone();
    }

    /** Returns the slot in which a node holds a unit, or {@link #NONE}. */
    private int slotOf(int unit, int node) {
        for (int slot = 0; slot < replicationFactor; slot++) {
            if (node(unit, slot) == node) {
                return slot;
            }
        }
        return NONE;
    }

    /**
     * Returns whether {@code node} can replace a replica of the unit without creating a duplicate or exceeding the
     * zone limit.
     */
    boolean canPlace(int unit, int replacedNode, int node) {
        int replicasInZone = 0;
        int zone = topology.zoneOf(node);
        for (int slot = 0; slot < replicationFactor; slot++) {
            int other = node(unit, slot);
            if (other == node) {
                return false;
            }
            replicasInZone += other >= 0 && other != replacedNode && topology.zoneOf(other) == zone ? 1 : 0;
        }
        return replicasInZone < zoneLimit;
    }

    /** Puts a node into a slot; {@link #NONE} vacates it. */
    private void set(int unit, int slot, int node) {
        int index = unit * replicationFactor + slot;
        if (slots[index] >= 0) {
            replicaCounts[slots[index]]--;
        }
        slots[index] = node;
        if (node >= 0) {
            replicaCounts[node]++;
        }
    }

    /**
     * Returns whether this replica is absent from the original placement, so that its data must be transferred
     * anyway.
     */
    boolean isNewReplica(int unit, int node) {
        for (int slot = 0; slot < replicationFactor; slot++) {
            if (originalSlots[unit * replicationFactor + slot] == node) {
                return false;
            }
        }
        return true;
    }

    /** Moves a unit between two nodes, or from {@link #NONE} into a vacant slot. */
    void move(int unit, int from, int to) {
        set(unit, slotOf(unit, from), to);
    }

    /** Returns a node's units in ascending order. */
    int[] unitsOf(int node) {
        return unitsOf(node, allUnits);
    }

    /** Returns a node's units in the order given by {@code order}, a permutation of all units. */
    int[] unitsOf(int node, int[] order) {
        int[] result = new int[replicaCounts[node]];
        int next = 0;
        for (int index = 0; next < result.length; index++) {
            if (slotOf(order[index], node) != NONE) {
                result[next++] = order[index];
            }
        }
        return result;
    }

    /**
     * Converts to an immutable placement of node ids.
     *
     * @param before original placement, whose replicas are preferred as leaders
     */
    Placement toPlacement(Placement before) {
        int[] ids = new int[slots.length];
        for (int unit = 0; unit < units; unit++) {
            for (int slot = 0; slot < replicationFactor; slot++) {
                int node = node(unit, slot);
                ids[unit * replicationFactor + slot] = node < 0 ? Placement.VACANT : topology.nodeId(node);
            }
            preferExistingReplicaAsLeader(ids, unit, before);
        }
        return new Placement(replicationFactor, ids);
    }

    private void preferExistingReplicaAsLeader(int[] ids, int unit, Placement before) {
        int leaderSlot = unit * replicationFactor;
        for (int slot = 0; slot < replicationFactor; slot++) {
            int candidate = ids[leaderSlot + slot];
            if (candidate != Placement.VACANT && before.hasReplica(unit, candidate)) {
                ids[leaderSlot + slot] = ids[leaderSlot];
                ids[leaderSlot] = candidate;
                return;
            }
        }
    }
}
