package io.grape.shards.planner;

import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Topology;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Balances load by swapping busy units on overloaded nodes with less busy units on other nodes.
 *
 * <p>Swaps preserve replica counts. Each step pairs the most loaded node with another and picks the valid swap that
 * best equalizes the two. The search is greedy: it stops at the target deviation, or at a local optimum where no swap
 * relieves the most loaded node.
 */
final class LoadBalancer {
    /** Minimum load reduction that justifies a swap's two moves, as a fraction of the overloaded node's share. */
    private static final double LEAST_GAIN = 0.001;

    private final WorkingPlacement working;
    private final double[] loads;
    private final double[] shares;
    private final double[] nodeLoads;
    /** All units in ascending order of load. */
    private final int[] byLoad;

    LoadBalancer(Topology topology, WorkingPlacement working, double[] loads) {
        this.working = working;
        this.loads = loads;
        this.nodeLoads = new double[topology.size()];
        for (int unit = 0; unit < working.units(); unit++) {
            for (int slot = 0; slot < working.replicationFactor(); slot++) {
                if (working.node(unit, slot) >= 0) {
                    nodeLoads[working.node(unit, slot)] += loads[unit];
                }
            }
        }
        this.byLoad = IntStream.range(0, working.units())
                .boxed()
                .sorted(Comparator.<Integer>comparingDouble(unit -> loads[unit]).thenComparingInt(unit -> unit))
                .mapToInt(Integer::intValue)
                .toArray();
        double total = Arrays.stream(nodeLoads).sum();
        double weight = topology.nodes().stream().mapToDouble(NodeSpec::weight).sum();
        this.shares = topology.nodes().stream()
                .mapToDouble(node -> total * node.weight() / weight)
                .toArray();
    }

    /** Returns the fraction by which the most loaded node exceeds its share. */
    double deviation() {
        double hottest =
                IntStream.range(0, shares.length).mapToDouble(this::ratio).max().orElse(0);
        return Math.max(0, hottest - 1);
    }

    /**
     * Swaps units until the target deviation, a local optimum or the swap limit is reached.
     *
     * @return number of swaps performed
     */
    int balance(double enough, int maxExchanges) {
        int exchanges = 0;
        while (exchanges < maxExchanges && deviation() > enough && exchangeOnce()) {
            exchanges++;
        }
        return exchanges;
    }

    private boolean exchangeOnce() {
        int[] byHeat = IntStream.range(0, shares.length)
                .boxed()
                .sorted(Comparator.<Integer>comparingDouble(this::ratio).thenComparingInt(node -> node))
                .mapToInt(Integer::intValue)
                .toArray();
        int hot = byHeat[byHeat.length - 1];
        int[] hotUnits = working.unitsOf(hot);
        for (int i = 0; i < byHeat.length - 1; i++) {
            if (exchange(hot, hotUnits, byHeat[i])) {
                return true;
            }
        }
        return false;
    }

    /** Performs the best valid swap between two nodes. Returns false if none achieves the minimum gain. */
    private boolean exchange(int hot, int[] hotUnits, int cold) {
        // The load transfer that would equalize the two nodes' load ratios.
        double wanted = (nodeLoads[hot] * shares[cold] - nodeLoads[cold] * shares[hot]) / (shares[hot] + shares[cold]);
        int[] coldUnits = working.unitsOf(cold, byLoad);
        double bestMiss = wanted - LEAST_GAIN * shares[hot];
        int given = WorkingPlacement.NONE;
        int taken = WorkingPlacement.NONE;
        for (int unit : hotUnits) {
            int near = lowerBound(coldUnits, loads[unit] - wanted);
            for (int direction = -1; direction <= 1; direction += 2) {
                // Scan outwards from the ideal partner until a swap is valid or none can beat the best so far.
                int at = direction < 0 ? near - 1 : near;
                while (at >= 0 && at < coldUnits.length && miss(unit, coldUnits[at], wanted) < bestMiss) {
                    if (canExchange(unit, hot, coldUnits[at], cold)) {
                        bestMiss = miss(unit, coldUnits[at], wanted);
                        given = unit;
                        taken = coldUnits[at];
                    }
                    at += direction;
                }
            }
        }
        if (given == WorkingPlacement.NONE) {
            return false;
        }
        working.move(given, hot, cold);
        working.move(taken, cold, hot);
        nodeLoads[hot] += loads[taken] - loads[given];
        nodeLoads[cold] += loads[given] - loads[taken];
        return true;
    }

    private double miss(int given, int taken, double wanted) {
        return Math.abs(loads[given] - loads[taken] - wanted);
    }

    private boolean canExchange(int given, int hot, int taken, int cold) {
        return working.fits(given, hot, cold) && working.fits(taken, cold, hot);
    }

    private int lowerBound(int[] units, double load) {
        int low = 0;
        int high = units.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (loads[units[middle]] < load) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private double ratio(int node) {
        return shares[node] == 0 ? 1 : nodeLoads[node] / shares[node];
    }
}
