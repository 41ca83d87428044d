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
public final class LeaderBalancer {
    private final Topology topology;
    private final int replicationFactor;
    private final int[] slots;
    private final int units;
    private final int[] leaderCounts;
    private final int[] quotas;

    private LeaderBalancer(Topology topology, Placement placement) {
        this.topology = topology;
        this.replicationFactor = placement.replicationFactor();
        this.units = placement.unitCount();
        this.slots = Arrays.stream(placement.slots()).map(topology::indexOf).toArray();
        this.leaderCounts = new int[topology.size()];
        int[] replicaCounts = new int[topology.size()];
        for (int unit = 0; unit < units; unit++) {
            ensureLeader(unit);
            for (int slot = 0; slot < replicationFactor; slot++) {
                int node = slots[unit * replicationFactor + slot];
                if (node >= 0) {
                    replicaCounts[node]++;
                    leaderCounts[node] += slot == 0 ? 1 : 0;
                }
            }
        }
        this.quotas = topology.leaderQuotas(Arrays.stream(leaderCounts).sum(), replicaCounts, leaderCounts);
    }

    /**
     * Returns a placement with the same replicas and balanced leaders. Slots of nodes outside the topology become
     * vacant.
     */
    public static Placement balance(Topology topology, Placement placement) {
        LeaderBalancer balancer = new LeaderBalancer(topology, placement);
        while (balancer.augment()) {
            // Each round moves one leadership from a node above its quota to one below.
        }
        int[] ids = Arrays.stream(balancer.slots)
                .map(node -> node < 0 ? Placement.VACANT : topology.nodeId(node))
                .toArray();
        return new Placement(placement.replicationFactor(), ids);
    }

    /** Moves the unit's first replica into the leader slot if that slot is vacant. */
    private void ensureLeader(int unit) {
        int leaderSlot = unit * replicationFactor;
        for (int slot = 1; slots[leaderSlot] < 0 && slot < replicationFactor; slot++) {
            swap(leaderSlot, leaderSlot + slot);
        }
    }

    /** Finds and applies one augmenting path. Returns false if none exists. */
    private boolean augment() {
        int[] incomingUnit = new int[topology.size()];
        boolean[] visited = new boolean[topology.size()];
        ArrayDeque<Integer> queue = new ArrayDeque<>();
        for (int node = 0; node < leaderCounts.length; node++) {
            if (leaderCounts[node] > quotas[node]) {
                visited[node] = true;
                incomingUnit[node] = -1;
                queue.add(node);
            }
        }
        int[][] unitsByLeader = unitsByLeader();
        while (!queue.isEmpty()) {
            int from = queue.remove();
            for (int unit : unitsByLeader[from]) {
                for (int slot = 1; slot < replicationFactor; slot++) {
                    int to = slots[unit * replicationFactor + slot];
                    if (to >= 0 && !visited[to]) {
                        visited[to] = true;
                        incomingUnit[to] = unit;
                        if (leaderCounts[to] < quotas[to]) {
                            applyPath(to, incomingUnit);
                            return true;
                        }
                        queue.add(to);
                    }
                }
            }
        }
        return false;
    }

    private void applyPath(int end, int[] incomingUnit) {
        leaderCounts[end]++;
        int node = end;
        while (incomingUnit[node] >= 0) {
            int leaderSlot = incomingUnit[node] * replicationFactor;
            int leader = slots[leaderSlot];
            int index = leaderSlot + 1;
            while (slots[index] != node) {
                index++;
            }
            swap(leaderSlot, index);
            node = leader;
        }
        leaderCounts[node]--;
    }

    private int[][] unitsByLeader() {
        int[][] units = new int[topology.size()][];
        int[] counts = new int[topology.size()];
        for (int node = 0; node < units.length; node++) {
            units[node] = new int[leaderCounts[node]];
        }
        for (int unit = 0; unit < this.units; unit++) {
            int leader = slots[unit * replicationFactor];
            if (leader >= 0) {
                units[leader][counts[leader]++] = unit;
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
