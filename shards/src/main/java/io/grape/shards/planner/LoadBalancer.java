package io.grape.shards.planner;

import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Topology;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Balances load by swapping busy units on overloaded nodes with less busy units on other nodes.
 *
 * <p>Swaps preserve replica counts. Each step pairs the most loaded node with another and picks the valid swap that
 * best equalizes the two. The search is greedy: it stops at the target deviation, or at a local optimum where no swap
 * relieves the most loaded node.
 */
final class LoadBalancer {

    private final MutablePlacement placement;
    private final double[] loads;
    private final double[] shares;
    private final double[] nodeLoads;
    /** All units in ascending order of load. */
    private final int[] unitsByLoad;

    LoadBalancer(Topology topology, MutablePlacement placement, double[] loads) {
        this.placement = placement;
        this.loads = loads;
        this.nodeLoads = new double[topology.size()];
        for (int unit = 0; unit < placement.unitCount(); unit++) {
            for (int slot = 0; slot < placement.replicationFactor(); slot++) {
                if (placement.node(unit, slot) >= 0) {
                    nodeLoads[placement.node(unit, slot)] += loads[unit];
                }
            }
        }
        this.unitsByLoad = ascending(placement.unitCount(), unit -> loads[unit]);
        double total = Arrays.stream(nodeLoads).sum();
        double totalWeight =
                topology.nodes().stream().mapToDouble(NodeSpec::weight).sum();
        this.shares = topology.nodes().stream()
                .mapToDouble(node -> total * node.weight() / totalWeight)
                .toArray();
    }

    /** Returns the fraction by which the most loaded node exceeds its share. */
    double deviation() {
        double hottest = IntStream.range(0, shares.length)
                .mapToDouble(this::loadRatio)
                .max()
                .orElse(0);
        return Math.max(0, hottest - 1);
    }

    /**
     * Swaps units until the target deviation, a local optimum or the swap limit is reached.
     *
     * @param minGain load reduction that justifies a swap's two moves, as a fraction of the overloaded node's share
     * @return number of swaps performed
     */
    int balance(double targetDeviation, int maxSwaps, double minGain) {
        int swaps = 0;
        while (swaps < maxSwaps && deviation() > targetDeviation && swapOnce(minGain)) {
            swaps++;
        }
        return swaps;
    }

    private boolean swapOnce(double minGain) {
        int[] nodesByLoad = ascending(shares.length, this::loadRatio);
        int hot = nodesByLoad[nodesByLoad.length - 1];
        int[] hotUnits = placement.unitsOf(hot);
        for (int i = 0; i < nodesByLoad.length - 1; i++) {
            if (trySwap(hot, hotUnits, nodesByLoad[i], minGain)) {
                return true;
            }
        }
        return false;
    }

    /** Performs the best valid swap between two nodes. Returns false if none achieves the minimum gain. */
    private boolean trySwap(int hot, int[] hotUnits, int cold, double minGain) {
        // The load transfer that would equalize the two nodes' load ratios.
        double idealTransfer =
                (nodeLoads[hot] * shares[cold] - nodeLoads[cold] * shares[hot]) / (shares[hot] + shares[cold]);
        int[] coldUnits = placement.unitsOf(cold, unitsByLoad);
        double bestError = idealTransfer - minGain * shares[hot];
        int hotUnit = MutablePlacement.NONE;
        int coldUnit = MutablePlacement.NONE;
        for (int unit : hotUnits) {
            int idealIndex = lowerBound(coldUnits, loads[unit] - idealTransfer);
            for (int direction = -1; direction <= 1; direction += 2) {
                // Scan outwards from the ideal partner until a swap is valid or none can beat the best so far.
                int index = direction < 0 ? idealIndex - 1 : idealIndex;
                while (index >= 0
                        && index < coldUnits.length
                        && swapError(unit, coldUnits[index], idealTransfer) < bestError) {
                    if (canSwap(unit, hot, coldUnits[index], cold)) {
                        bestError = swapError(unit, coldUnits[index], idealTransfer);
                        hotUnit = unit;
                        coldUnit = coldUnits[index];
                    }
                    index += direction;
                }
            }
        }
        if (hotUnit == MutablePlacement.NONE) {
            return false;
        }
        placement.move(hotUnit, hot, cold);
        placement.move(coldUnit, cold, hot);
        nodeLoads[hot] += loads[coldUnit] - loads[hotUnit];
        nodeLoads[cold] += loads[hotUnit] - loads[coldUnit];
        return true;
    }

    private double swapError(int hotUnit, int coldUnit, double idealTransfer) {
        return Math.abs(loads[hotUnit] - loads[coldUnit] - idealTransfer);
    }

    private boolean canSwap(int hotUnit, int hot, int coldUnit, int cold) {
        return placement.canPlace(hotUnit, hot, cold) && placement.canPlace(coldUnit, cold, hot);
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

    /** Returns the numbers below {@code count} in ascending order of a key. Those with equal keys keep their order. */
    static int[] ascending(int count, IntToDoubleFunction key) {
        return IntStream.range(0, count)
                .boxed()
                .sorted(Comparator.comparingDouble(key::applyAsDouble))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private double loadRatio(int node) {
        return shares[node] == 0 ? 1 : nodeLoads[node] / shares[node];
    }
}
