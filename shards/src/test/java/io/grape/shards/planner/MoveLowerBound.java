package io.grape.shards.planner;

import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;

/** Computes a lower bound on the number of moves in any plan. */
final class MoveLowerBound {
    private MoveLowerBound() {}

    /** Counts replicas on removed nodes plus replicas above quota, ignoring zone constraints. */
    static int minMoves(Topology topology, Placement before) {
        int[] replicaCounts = new int[topology.size()];
        int lost = 0;
        for (int node : before.slots()) {
            int nodeIndex = topology.indexOf(node);
            if (nodeIndex >= 0) {
                replicaCounts[nodeIndex]++;
            } else {
                lost += node == Placement.VACANT ? 0 : 1;
            }
        }
        int[] quotas = topology.quotas(before.unitCount(), before.replicationFactor(), replicaCounts);
        int surplus = 0;
        for (int node = 0; node < replicaCounts.length; node++) {
            surplus += Math.max(0, replicaCounts[node] - quotas[node]);
        }
        return lost + surplus;
    }
}
