package io.grape.shards.planner;

import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;

/** Measures how far nodes deviate from their weighted shares. A result of 0.1 means 10% of the share. */
final class Deviation {
    private Deviation() {}

    /** Returns the maximum relative deviation in replica count over all nodes. */
    static double ofReplicas(Topology topology, Placement placement) {
        int[] replicaCounts = new int[topology.size()];
        for (int unit = 0; unit < placement.unitCount(); unit++) {
            for (int slot = 0; slot < placement.replicationFactor(); slot++) {
                int node = topology.indexOf(placement.node(unit, slot));
                if (node >= 0) {
                    replicaCounts[node]++;
                }
            }
        }
        return maxDeviation(replicaCounts, topology.shares(placement.unitCount(), placement.replicationFactor()));
    }

    /** Returns the maximum relative deviation in leader count over all nodes. */
    static double ofLeaders(Topology topology, Placement placement) {
        int[] leaderCounts = new int[topology.size()];
        for (int unit = 0; unit < placement.unitCount(); unit++) {
            int node = topology.indexOf(placement.leader(unit));
            if (node >= 0) {
                leaderCounts[node]++;
            }
        }
        return maxDeviation(leaderCounts, topology.shares(placement.unitCount(), 1));
    }

    private static double maxDeviation(int[] counts, double[] shares) {
        double max = 0;
        for (int node = 0; node < counts.length; node++) {
            max = Math.max(max, Math.abs(counts[node] - shares[node]) / shares[node]);
        }
        return max;
    }
}
