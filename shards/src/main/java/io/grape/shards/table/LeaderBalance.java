package io.grape.shards.table;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Balances leaders across nodes in proportion to weight, using few transfers and moving no data.
 *
 * <p>Any replica can lead its unit, so this is a flow problem. The balancer repeatedly applies a shortest augmenting
 * path of transfers from a node above its quota to a node below it. Leader counts of intermediate nodes are
 * unchanged.
 */
public final class LeaderBalance {
    private final Topology topology;
    private final int replicationFactor;
    private final int[] slots;
    private final int units;
    private final int[] led;
    private final int[] quotas;

    private LeaderBalance(Topology topology, Placement placement) {
        this.topology = topology;
        this.replicationFactor = placement.replicationFactor();
        this.units = placement.units();
        this.slots = Arrays.stream(placement.slots()).map(topology::numberOf).toArray();
        this.led = new int[topology.size()];
        int[] held = new int[topology.size()];
        for (int unit = 0; unit < units; unit++) {
            seatALeader(unit);
            for (int slot = 0; slot < replicationFactor; slot++) {
                int node = slots[unit * replicationFactor + slot];
                if (node >= 0) {
                    held[node]++;
                    led[node] += slot == 0 ? 1 : 0;
                }
            }
        }
        this.quotas = topology.leaderQuotas(Arrays.stream(led).sum(), held, led);
    }

    /**
     * Returns a placement with the same replicas and balanced leaders. Slots of nodes outside the topology become
     * vacant.
     */
    public static Placement balanced(Topology topology, Placement placement) {
        LeaderBalance balance = new LeaderBalance(topology, placement);
        while (balance.augment()) {
            // Each round moves one leadership from a node above its quota to one below.
        }
        int[] ids = Arrays.stream(balance.slots)
                .map(node -> node < 0 ? Placement.VACANT : topology.nodeId(node))
                .toArray();
        return new Placement(placement.replicationFactor(), ids);
    }

    /** Moves the unit's first replica into the leader slot if that slot is vacant. */
    private void seatALeader(int unit) {
        int first = unit * replicationFactor;
        for (int slot = 1; slots[first] < 0 && slot < replicationFactor; slot++) {
            swap(first, first + slot);
        }
    }

    /** Finds and applies one augmenting path. Returns false if none exists. */
    private boolean augment() {
        int[] unitTo = new int[topology.size()];
        boolean[] reached = new boolean[topology.size()];
        ArrayDeque<Integer> queue = new ArrayDeque<>();
        for (int node = 0; node < led.length; node++) {
            if (led[node] > quotas[node]) {
                reached[node] = true;
                unitTo[node] = -1;
                queue.add(node);
            }
        }
        int[][] ledBy = ledBy();
        while (!queue.isEmpty()) {
            int from = queue.remove();
            for (int unit : ledBy[from]) {
                for (int slot = 1; slot < replicationFactor; slot++) {
                    int to = slots[unit * replicationFactor + slot];
                    if (to >= 0 && !reached[to]) {
                        reached[to] = true;
                        unitTo[to] = unit;
                        if (led[to] < quotas[to]) {
                            apply(to, unitTo);
                            return true;
                        }
                        queue.add(to);
                    }
                }
            }
        }
        return false;
    }

    private void apply(int end, int[] unitTo) {
        led[end]++;
        int node = end;
        while (unitTo[node] >= 0) {
            int first = unitTo[node] * replicationFactor;
            int leader = slots[first];
            int at = first + 1;
            while (slots[at] != node) {
                at++;
            }
            swap(first, at);
            node = leader;
        }
        led[node]--;
    }

    private int[][] ledBy() {
        int[][] units = new int[topology.size()][];
        int[] filled = new int[topology.size()];
        for (int node = 0; node < units.length; node++) {
            units[node] = new int[led[node]];
        }
        for (int unit = 0; unit < this.units; unit++) {
            int leader = slots[unit * replicationFactor];
            if (leader >= 0) {
                units[leader][filled[leader]++] = unit;
            }
        }
        return units;
    }

    private void swap(int a, int b) {
        int node = slots[a];
        slots[a] = slots[b];
        slots[b] = node;
    }
}
