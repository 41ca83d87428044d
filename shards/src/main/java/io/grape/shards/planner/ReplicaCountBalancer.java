package io.grape.shards.planner;

import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Topology;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Brings each node's replica count to its quota with as few moves as possible.
 *
 * <p>The lower bound is one move for each replica on a removed node or in excess of a quota. The balancer fills
 * vacant slots first, then moves surplus replicas to nodes below quota, following the ring's preference where
 * possible. If no direct move is valid, it finds a shortest augmenting path, where each edge can cost an additional
 * move.
 */
final class ReplicaCountBalancer {
    private final Topology topology;
    private final MutablePlacement placement;
    private final int[] nodeIds;
    private final int[] quotas;
    private final int[][] preferences;

    ReplicaCountBalancer(Topology topology, MutablePlacement placement) {
        this.topology = topology;
        this.placement = placement;
        this.nodeIds = topology.nodes().stream().mapToInt(NodeSpec::nodeId).toArray();
        this.quotas = topology.quotas(placement.unitCount(), placement.replicationFactor(), placement.replicaCounts());
        this.preferences = new int[placement.unitCount()][];
    }

    void balance() {
        fillVacancies();
        for (int pass = 0; pass < 2; pass++) {
            for (int node = 0; node < topology.size(); node++) {
                shedSurplus(node, pass == 0);
            }
        }
        for (int node = 0; node < topology.size(); node++) {
            while (placement.replicaCount(node) > quotas[node] && augment(new int[] {node}) != MutablePlacement.NONE) {
                // Each augmenting path removes one replica from the node.
            }
        }
    }

    private void fillVacancies() {
        int replicas = topology.effectiveReplicas(placement.replicationFactor());
        int[] missing = new int[placement.unitCount()];
        for (int unit = 0; unit < missing.length; unit++) {
            int present = 0;
            for (int slot = 0; slot < placement.replicationFactor(); slot++) {
                present += placement.node(unit, slot) >= 0 ? 1 : 0;
            }
            missing[unit] = replicas - present;
            while (missing[unit] > 0 && fillFromRing(unit)) {
                missing[unit]--;
            }
        }
        for (int unit = 0; unit < missing.length; unit++) {
            while (missing[unit] > 0) {
                fillByAugmenting(unit);
                missing[unit]--;
            }
        }
    }

    /** Fills one vacant slot with the first eligible node in ring order that is below its quota. */
    private boolean fillFromRing(int unit) {
        int[] ringOrder = topology.ring().preferenceList(unit, topology.size());
        int node = firstBelowQuota(ringOrder, unit, MutablePlacement.NONE);
        if (node != MutablePlacement.NONE) {
            placement.move(unit, MutablePlacement.NONE, node);
        }
        return node != MutablePlacement.NONE;
    }

    /**
     * Fills one vacant slot with a node already at its quota, after freeing capacity there along an augmenting path.
     */
    private void fillByAugmenting(int unit) {
        IntPredicate isEligible = node -> placement.canPlace(unit, MutablePlacement.NONE, node);
        int[] candidates =
                IntStream.range(0, topology.size()).filter(isEligible).toArray();
        if (candidates.length == 0) {
            throw new IllegalStateException("no eligible node for a replica of unit " + unit);
        }
        int node = augment(candidates);
        if (node == MutablePlacement.NONE || !isEligible.test(node)) {
            // Exceed a quota rather than leave the unit under-replicated.
            node = leastLoaded(Arrays.stream(candidates).filter(isEligible));
        }
        placement.move(unit, MutablePlacement.NONE, node);
    }

    private int leastLoaded(IntStream nodes) {
        return nodes.reduce((best, node) -> placement.replicaCount(node) < placement.replicaCount(best) ? node : best)
                .orElse(MutablePlacement.NONE);
    }

    /** Moves a node's surplus replicas directly to nodes below their quotas. */
    private void shedSurplus(int from, boolean preferredOnly) {
        if (placement.replicaCount(from) <= quotas[from]) {
            return;
        }
        for (int unit : placement.unitsOf(from)) {
            if (placement.replicaCount(from) == quotas[from]) {
                return;
            }
            int to = preferredOnly ? findPreferredTarget(unit, from) : firstBelowQuota(nodeIds, unit, from);
            if (to != MutablePlacement.NONE) {
                placement.move(unit, from, to);
            }
        }
    }

    private int findPreferredTarget(int unit, int from) {
        int[] preferred = preferences(unit);
        for (int nodeId : preferred) {
            if (nodeId == topology.nodeId(from)) {
                return MutablePlacement.NONE;
            }
        }
        return firstBelowQuota(preferred, unit, from);
    }

    /** Returns the index of the first of some nodes that is below its quota and can take over a replica. */
    private int firstBelowQuota(int[] candidateIds, int unit, int from) {
        for (int nodeId : candidateIds) {
            int node = topology.indexOf(nodeId);
            if (placement.replicaCount(node) < quotas[node] && placement.canPlace(unit, from, node)) {
                return node;
            }
        }
        return MutablePlacement.NONE;
    }

    private int[] preferences(int unit) {
        if (preferences[unit] == null) {
            preferences[unit] = topology.ring().preferenceList(unit, placement.replicationFactor());
        }
        return preferences[unit];
    }

    /**
     * Frees capacity on one of the source nodes by shifting replicas along the cheapest path to a node below its
     * quota.
     *
     * <p>Uses 0-1 BFS: an edge costs 0 if the plan already moves that replica, and 1 otherwise.
     *
     * @return the source node that lost a replica, or {@link MutablePlacement#NONE} if there is no path
     */
    private int augment(int[] sources) {
        int[] incomingUnit = new int[topology.size()];
        int[] predecessor = new int[topology.size()];
        int[] cost = new int[topology.size()];
        boolean[] settled = new boolean[topology.size()];
        ArrayDeque<Integer> queue = new ArrayDeque<>();
        Arrays.fill(cost, Integer.MAX_VALUE);
        for (int source : sources) {
            cost[source] = 0;
            predecessor[source] = MutablePlacement.NONE;
            queue.add(source);
        }
        while (!queue.isEmpty()) {
            int from = queue.remove();
            if (settled[from]) {
                continue;
            }
            settled[from] = true;
            if (predecessor[from] != MutablePlacement.NONE && placement.replicaCount(from) < quotas[from]) {
                return applyPath(from, incomingUnit, predecessor);
            }
            for (int unit : placement.unitsOf(from)) {
                int edgeCost = placement.isNewReplica(unit, from) ? 0 : 1;
                for (int to = 0; to < settled.length; to++) {
                    if (cost[from] + edgeCost < cost[to] && placement.canPlace(unit, from, to)) {
                        cost[to] = cost[from] + edgeCost;
                        incomingUnit[to] = unit;
                        predecessor[to] = from;
                        enqueue(queue, to, edgeCost);
                    }
                }
            }
        }
        return MutablePlacement.NONE;
    }

    private static void enqueue(ArrayDeque<Integer> queue, int node, int edgeCost) {
        if (edgeCost == 0) {
            queue.addFirst(node);
        } else {
            queue.addLast(node);
        }
    }

    /** Applies a path's moves in reverse order, stopping if one move has invalidated the next. */
    private int applyPath(int end, int[] incomingUnit, int[] predecessor) {
        int to = end;
        while (predecessor[to] != MutablePlacement.NONE) {
            if (!placement.canPlace(incomingUnit[to], predecessor[to], to)) {
                return MutablePlacement.NONE;
            }
            placement.move(incomingUnit[to], predecessor[to], to);
            to = predecessor[to];
        }
        return to;
    }
}
