package io.grape.shards.planner;

import io.grape.shards.table.LeaderBalancer;
import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Computes a rebalancing plan in three phases: replica counts, load, then leaders.
 *
 * <p>Replica counts are always brought to their quotas with as few moves as possible. Load is balanced only if its
 * deviation exceeds the start threshold and {@link LoadBound} does not rule out meeting that threshold. Load
 * balancing ends at the stop threshold or at a local optimum.
 *
 * <p>Deterministic, stateless and thread-safe.
 */
public final class Planner {
    private static final double MIN_SWAP_GAIN = 0.001;

    private Planner() {}

    /** Computes the plan for the given cluster state. */
    public static Plan plan(PlanRequest request) {
        Topology topology = request.topology();
        Placement before = request.current();
        MutablePlacement working = new MutablePlacement(topology, before);
        double[] loads = request.stats().loads();
        double loadBefore = new LoadBalancer(topology, working, loads).deviation();
        new ReplicaCountBalancer(topology, working).balance();
        Placement countBalanced = working.toPlacement(before);
        LoadBalancer loadBalancer = new LoadBalancer(topology, working, loads);
        PlannerLimits limits = request.limits();
        double bound = LoadBound.of(topology, before.replicationFactor(), loads);
        if (loadBalancer.deviation() > limits.startDeviation() && bound <= limits.startDeviation()) {
            loadBalancer.balance(limits.stopDeviation(), before.unitCount(), MIN_SWAP_GAIN);
        }
        Placement after = LeaderBalancer.balance(topology, working.toPlacement(before));
        return new Plan(
                after,
                moves(request, countBalanced, after),
                leaderTransfers(before, after),
                new Plan.DeviationChange(Deviation.ofReplicas(topology, before), Deviation.ofReplicas(topology, after)),
                new Plan.DeviationChange(Deviation.ofLeaders(topology, before), Deviation.ofLeaders(topology, after)),
                new Plan.DeviationChange(loadBefore, loadBalancer.deviation()),
                bound,
                limits);
    }

    /**
     * Computes a plan by size and load, regardless of counts, for units with one replica and nodes of equal weight. It has
     * moves only if a unit needs a node or a deviation exceeds the start threshold.
     */
    public static Plan planUneven(PlanRequest request) {
        Topology topology = request.topology();
        Placement before = request.current();
        int[] current = new int[before.unitCount()];
        Arrays.setAll(current, unit -> topology.indexOf(before.node(unit, 0)));
        int[] owners = new UnevenBalancer(current, topology.size(), request.stats(), request.limits()).balance();
        Arrays.setAll(owners, unit -> topology.nodes().get(owners[unit]).nodeId());
        Placement after = new Placement(1, owners);
        double[] loads = request.stats().loads();
        var counts =
                new Plan.DeviationChange(Deviation.ofReplicas(topology, before), Deviation.ofReplicas(topology, after));
        return new Plan(
                after,
                moves(request, before, after),
                leaderTransfers(before, after),
                counts,
                counts,
                excess(request, after, loads),
                LoadBound.of(topology, 1, loads),
                request.limits());
    }

    /** Returns how far the largest node exceeds its share of the bytes, now and in another placement. */
    public static Plan.DeviationChange sizeDeviation(PlanRequest request, Placement after) {
        return excess(request, after, request.stats().sizes());
    }

    private static Plan.DeviationChange excess(PlanRequest request, Placement after, double[] values) {
        Topology topology = request.topology();
        return new Plan.DeviationChange(
                new LoadBalancer(topology, new MutablePlacement(topology, request.current()), values).deviation(),
                new LoadBalancer(topology, new MutablePlacement(topology, after), values).deviation());
    }

    /**
     * Returns the placement after the one swap that best relieves the most loaded node. Intended for large units: the
     * placement is unchanged unless the node exceeds the start deviation and gains at least the stop deviation.
     */
    public static Placement swapOnce(PlanRequest request) {
        MutablePlacement working = new MutablePlacement(request.topology(), request.current());
        new LoadBalancer(request.topology(), working, request.stats().loads())
                .balance(request.limits().startDeviation(), 1, request.limits().stopDeviation());
        return working.toPlacement(request.current());
    }

    private static List<Move> moves(PlanRequest request, Placement countBalanced, Placement after) {
        Placement before = request.current();
        List<Move> moves = new ArrayList<>();
        for (int unit = 0; unit < before.unitCount(); unit++) {
            List<Integer> removed = difference(before, after, unit);
            List<Integer> added = difference(after, before, unit);
            for (int i = 0; i < added.size(); i++) {
                int from = i < removed.size() ? removed.get(i) : Placement.VACANT;
                MoveReason reason = reason(request, countBalanced, unit, from);
                moves.add(new Move(unit, from, added.get(i), request.stats().bytes(unit), reason));
            }
        }
        moves.sort(Comparator.comparing(Move::reason).thenComparingInt(Move::unit));
        return moves;
    }

    private static MoveReason reason(PlanRequest request, Placement countBalanced, int unit, int from) {
        Topology topology = request.topology();
        if (from == Placement.VACANT || topology.indexOf(from) < 0) {
            return MoveReason.REPAIR;
        }
        if (countBalanced.hasReplica(unit, from)) {
            return MoveReason.LOAD;
        }
        int replicasInZone = 0;
        int zone = topology.zoneOf(topology.indexOf(from));
        for (int slot = 0; slot < request.current().replicationFactor(); slot++) {
            int node = topology.indexOf(request.current().node(unit, slot));
            replicasInZone += node >= 0 && topology.zoneOf(node) == zone ? 1 : 0;
        }
        boolean exceedsZoneLimit =
                replicasInZone > topology.zoneLimit(request.current().replicationFactor());
        return exceedsZoneLimit ? MoveReason.ZONE : MoveReason.COUNT;
    }

    private static int leaderTransfers(Placement before, Placement after) {
        int transfers = 0;
        for (int unit = 0; unit < before.unitCount(); unit++) {
            int from = before.leader(unit);
            int to = after.leader(unit);
            transfers += from != to && from != Placement.VACANT && to != Placement.VACANT ? 1 : 0;
        }
        return transfers;
    }

    /** Returns the nodes that hold a unit in the first placement and not in the second. */
    private static List<Integer> difference(Placement first, Placement second, int unit) {
        return first.nodesOf(unit)
                .filter(node -> !second.hasReplica(unit, node))
                .boxed()
                .toList();
    }
}
