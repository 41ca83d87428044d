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
final class WorkingPlacement {
    static final int NONE = -1;

    private final Topology topology;
    private final int replicationFactor;
    private final int units;
    private final int zoneLimit;
    private final int[] slots;
    private final int[] held;
    private final int[] original;
    private final int[] ascending;

    WorkingPlacement(Topology topology, Placement placement) {
        this.topology = topology;
        this.replicationFactor = placement.replicationFactor();
        this.units = placement.units();
        this.zoneLimit = topology.zoneLimit(replicationFactor);
        this.slots = new int[units * replicationFactor];
        this.held = new int[topology.size()];
        Arrays.fill(slots, NONE);
        for (int unit = 0; unit < units; unit++) {
            for (int slot = 0; slot < replicationFactor; slot++) {
                int number = topology.numberOf(placement.node(unit, slot));
                // Leave the slot vacant if the node was removed, is a duplicate or would exceed the zone limit.
                if (number >= 0 && fits(unit, NONE, number)) {
                    set(unit, slot, number);
                }
            }
        }
        this.original = slots.clone();
        this.ascending = IntStream.range(0, units).toArray();
    }

    int units() {
        return units;
    }

    int replicationFactor() {
        return replicationFactor;
    }

    int node(int unit, int slot) {
        return slots[unit * replicationFactor + slot];
    }

    int held(int node) {
        return held[node];
    }

    int[] held() {
        return held.clone();
    }

    /** Returns the slot in which a node holds a unit, or {@link #NONE}. */
    int slotOf(int unit, int node) {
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
    boolean fits(int unit, int leaving, int node) {
        int inZone = 0;
        int zone = topology.zoneOf(node);
        for (int slot = 0; slot < replicationFactor; slot++) {
            int other = node(unit, slot);
            if (other == node) {
                return false;
            }
            inZone += other >= 0 && other != leaving && topology.zoneOf(other) == zone ? 1 : 0;
        }
        return inZone < zoneLimit;
    }

    /** Puts a node into a slot; {@link #NONE} vacates it. */
    void set(int unit, int slot, int node) {
        int at = unit * replicationFactor + slot;
        if (slots[at] >= 0) {
            held[slots[at]]--;
        }
        slots[at] = node;
        if (node >= 0) {
            held[node]++;
        }
    }

    /**
     * Returns whether this replica is absent from the original placement, so that its data must be transferred
     * anyway.
     */
    boolean isFresh(int unit, int node) {
        for (int slot = 0; slot < replicationFactor; slot++) {
            if (original[unit * replicationFactor + slot] == node) {
                return false;
            }
        }
        return true;
    }

    /** Moves a unit between two nodes. */
    void move(int unit, int from, int to) {
        set(unit, slotOf(unit, from), to);
    }

    /** Returns a node's units in ascending order. */
    int[] unitsOf(int node) {
        return unitsOf(node, ascending);
    }

    /** Returns a node's units in the order given by {@code order}, a permutation of all units. */
    int[] unitsOf(int node, int[] order) {
        int[] found = new int[held[node]];
        int next = 0;
        for (int at = 0; next < found.length; at++) {
            if (slotOf(order[at], node) != NONE) {
                found[next++] = order[at];
            }
        }
        return found;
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
            seatAnOldLeader(ids, unit, before);
        }
        return new Placement(replicationFactor, ids);
    }

    private void seatAnOldLeader(int[] ids, int unit, Placement before) {
        int first = unit * replicationFactor;
        for (int slot = 0; slot < replicationFactor; slot++) {
            int candidate = ids[first + slot];
            if (candidate != Placement.VACANT && before.holds(unit, candidate)) {
                ids[first + slot] = ids[first];
                ids[first] = candidate;
                return;
            }
        }
    }
}
