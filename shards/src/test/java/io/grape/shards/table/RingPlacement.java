package io.grape.shards.table;

import java.util.Arrays;

/**
 * Computes an initial placement that follows the hash ring's preferences while meeting node quotas exactly. Tests of
 * the planner start from it, and it is the reference for {@link InitialShardTable}.
 *
 * <p>The ring limits movement when membership changes but is uneven on its own; quotas provide the balance. Each unit
 * selects the first nodes in ring order that have quota left. A node or zone takes priority if it could not otherwise
 * fill its quota from the remaining units.
 *
 * <p>This greedy pass always succeeds. Node and zone constraints are nested (a laminar family), so the remaining
 * problem has an integral solution as long as each constraint holds.
 */
public final class RingPlacement {
    private final Topology topology;
    private final int units;
    private final int replicas;
    private final int zoneLimit;
    private final int[] remainingNodeQuota;
    private final int[] remainingZoneQuota;
    private final int[] selectedPerZone;
    private final int[] selectedNodes;

    private RingPlacement(Topology topology, int units, int replicationFactor) {
        this.topology = topology;
        this.units = units;
        this.replicas = topology.effectiveReplicas(replicationFactor);
        this.zoneLimit = topology.zoneLimit(replicationFactor);
        this.remainingNodeQuota = topology.quotas(units, replicationFactor, new int[topology.size()]);
        this.remainingZoneQuota = new int[topology.zoneCount()];
        this.selectedPerZone = new int[topology.zoneCount()];
        this.selectedNodes = new int[replicas];
        for (int node = 0; node < remainingNodeQuota.length; node++) {
            remainingZoneQuota[topology.zoneOf(node)] += remainingNodeQuota[node];
        }
    }

    /**
     * Places all units and balances their leaders.
     *
     * @param topology eligible nodes
     * @param units number of shards or groups to place
     * @param replicationFactor replicas per unit; slots stay vacant if there are too few nodes
     */
    public static Placement place(Topology topology, int units, int replicationFactor) {
        RingPlacement builder = new RingPlacement(topology, units, replicationFactor);
        int[] slots = new int[units * replicationFactor];
        Arrays.fill(slots, Placement.VACANT);
        for (int unit = 0; unit < units; unit++) {
            builder.selectNodes(unit);
            for (int slot = 0; slot < builder.replicas; slot++) {
                slots[unit * replicationFactor + slot] = topology.nodeId(builder.selectedNodes[slot]);
            }
        }
        return LeaderBalancer.balance(topology, new Placement(replicationFactor, slots));
    }

    /** Selects a unit's nodes and stores them in {@link #selectedNodes}, in ring order. */
    private void selectNodes(int unit) {
        int remainingUnits = units - unit;
        int[] preferred = topology.ring().preferenceList(unit, topology.size());
        boolean[] selected = new boolean[topology.size()];
        Arrays.fill(selectedPerZone, 0);
        int count = 0;
        for (int node = 0; node < remainingNodeQuota.length; node++) {
            // Select any node that needs every remaining unit to fill its quota.
            count += remainingNodeQuota[node] == remainingUnits ? select(node, selected) : 0;
        }
        for (int pass = 0; pass < 2; pass++) {
            for (int i = 0; i < preferred.length && count < replicas; i++) {
                int node = topology.indexOf(preferred[i]);
                boolean isCandidate = pass == 1 || mustUseZone(topology.zoneOf(node), remainingUnits);
                count += isCandidate && canSelect(node, selected) ? select(node, selected) : 0;
            }
        }
        if (count != replicas) {
            throw new IllegalStateException(
                    "cannot place unit " + unit + ": selected " + count + " nodes, expected " + replicas);
        }
        int next = 0;
        for (int nodeId : preferred) {
            int node = topology.indexOf(nodeId);
            if (selected[node]) {
                selectedNodes[next++] = node;
            }
        }
    }

    /** Returns whether the zone needs a replica of the current unit to be able to fill its quota. */
    private boolean mustUseZone(int zone, int remainingUnits) {
        return remainingZoneQuota[zone] > zoneLimit * (remainingUnits - 1);
    }

    private boolean canSelect(int node, boolean[] selected) {
        return !selected[node] && remainingNodeQuota[node] > 0 && selectedPerZone[topology.zoneOf(node)] < zoneLimit;
    }

    private int select(int node, boolean[] selected) {
        int zone = topology.zoneOf(node);
        selected[node] = true;
        remainingNodeQuota[node]--;
        remainingZoneQuota[zone]--;
        selectedPerZone[zone]++;
        return 1;
    }
}
