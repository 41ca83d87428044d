package io.grape.shards.table;

import java.util.Arrays;

/**
 * Computes an initial placement that follows the hash ring's preferences while meeting node quotas exactly.
 *
 * <p>The ring limits movement when membership changes but is uneven on its own; quotas provide the balance. Each unit
 * selects the first nodes in ring order that have quota left. A node or zone takes priority if it could not otherwise
 * fill its quota from the remaining units.
 *
 * <p>This greedy pass always succeeds. Node and zone constraints are nested (a laminar family), so the remaining
 * problem has an integral solution as long as each constraint holds.
 */
public final class TableFill {
    private final Topology topology;
    private final int units;
    private final int replicas;
    private final int zoneLimit;
    private final int[] nodeRoom;
    private final int[] zoneRoom;
    private final int[] zoneTaken;
    private final int[] chosen;

    private TableFill(Topology topology, int units, int replicationFactor) {
        this.topology = topology;
        this.units = units;
        this.replicas = topology.replicas(replicationFactor);
        this.zoneLimit = topology.zoneLimit(replicationFactor);
        this.nodeRoom = topology.quotas(units, replicationFactor, new int[topology.size()]);
        this.zoneRoom = new int[topology.zones()];
        this.zoneTaken = new int[topology.zones()];
        this.chosen = new int[replicas];
        for (int node = 0; node < nodeRoom.length; node++) {
            zoneRoom[topology.zoneOf(node)] += nodeRoom[node];
        }
    }

    /**
     * Places all units and balances their leaders.
     *
     * @param topology eligible nodes
     * @param units number of shards or groups to place
     * @param replicationFactor replicas per unit; slots stay vacant if there are too few nodes
     */
    public static Placement fill(Topology topology, int units, int replicationFactor) {
        TableFill fill = new TableFill(topology, units, replicationFactor);
        int[] slots = new int[units * replicationFactor];
        Arrays.fill(slots, Placement.VACANT);
        for (int unit = 0; unit < units; unit++) {
            fill.choose(unit);
            for (int slot = 0; slot < fill.replicas; slot++) {
                slots[unit * replicationFactor + slot] = topology.nodeId(fill.chosen[slot]);
            }
        }
        return LeaderBalance.balanced(topology, new Placement(replicationFactor, slots));
    }

    /** Selects a unit's nodes and stores them in {@link #chosen}, in ring order. */
    private void choose(int unit) {
        int left = units - unit;
        int[] preferred = topology.ring().preference(unit, topology.size());
        boolean[] taken = new boolean[topology.size()];
        Arrays.fill(zoneTaken, 0);
        int count = 0;
        for (int node = 0; node < nodeRoom.length; node++) {
            // Select any node that needs every remaining unit to fill its quota.
            count += nodeRoom[node] == left ? take(node, taken) : 0;
        }
        for (int pass = 0; pass < 2; pass++) {
            for (int i = 0; i < preferred.length && count < replicas; i++) {
                int node = topology.numberOf(preferred[i]);
                boolean wanted = pass == 1 || zoneIsBehind(topology.zoneOf(node), left);
                count += wanted && canTake(node, taken) ? take(node, taken) : 0;
            }
        }
        if (count != replicas) {
            throw new IllegalStateException("cannot place unit " + unit + ": selected " + count + " nodes, expected " + replicas);
        }
        int next = 0;
        for (int nodeId : preferred) {
            int node = topology.numberOf(nodeId);
            if (taken[node]) {
                chosen[next++] = node;
            }
        }
    }

    /** Returns whether the zone needs a replica of the current unit to be able to fill its quota. */
    private boolean zoneIsBehind(int zone, int left) {
        return zoneRoom[zone] > zoneLimit * (left - 1);
    }

    private boolean canTake(int node, boolean[] taken) {
        return !taken[node] && nodeRoom[node] > 0 && zoneTaken[topology.zoneOf(node)] < zoneLimit;
    }

    private int take(int node, boolean[] taken) {
        int zone = topology.zoneOf(node);
        taken[node] = true;
        nodeRoom[node]--;
        zoneRoom[zone]--;
        zoneTaken[zone]++;
        return 1;
    }
}
