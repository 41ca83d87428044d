package io.grape.shards.planner;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Balances shards of different sizes across groups, by local search with moves and swaps (Finn and Horowitz, "A linear
 * time approximation algorithm for multiprocessor scheduling", 1979).
 *
 * <p>Sizes come first. Load is then balanced as far as the sizes stay within their threshold, so a later plan without
 * load measurements does not undo this one. A shard that exceeds a group's share counts as filling one group, and the
 * other groups share the rest. Deterministic; used once.
 */
final class UnevenBalancer {
    /** Bounds the time of a plan, which is computed on the ingress thread. The next plan continues the search. */
    private static final long MAX_CANDIDATES = 5_000_000;

    /** The gain that justifies the two migrations of a swap, as a fraction of a group's share. */
    private static final double MIN_SWAP_GAIN = 0.005;

    private static final int NONE = -1;

    private final PlannerLimits limits;
    private final int[] owners;
    private final BitSet[] shardsOf;
    private final Measure size;
    private final Measure load;
    private long candidates;

    /** The size or the load of each shard and group. */
    private final class Measure {
        final double[] values;
        final double[] totals = new double[shardsOf.length];
        /** The even share of the groups that no single shard fills. */
        final double share;

        Measure(double[] values) {
            this.values = values;
            double[] ascending = Arrays.stream(values).sorted().toArray();
            double rest = Arrays.stream(values).sum();
            int groups = totals.length;
            for (int i = ascending.length - 1; i >= 0 && groups > 1 && ascending[i] > rest / groups; i--) {
                rest -= ascending[i];
                groups--;
            }
            share = Math.max(0, rest / groups);
        }

        double of(int shard) {
            return shard == NONE ? 0 : values[shard];
        }

        /** Returns the group's largest shard if that exceeds the share. Moving it would only move the excess. */
        int fillingShard(int group) {
            return shardsOf[group].stream()
                    .filter(shard -> values[shard] > share)
                    .reduce(NONE, (a, b) -> of(b) > of(a) ? b : a);
        }

        /** Returns the avoidable fraction by which each group exceeds its share. */
        double[] excesses() {
            candidates += values.length;
            double[] excesses = new double[totals.length];
            Arrays.setAll(excesses, group -> {
                double target = Math.max(share, of(fillingShard(group)));
                return target == 0 ? 0 : Math.max(0, totals[group] / target - 1);
            });
            return excesses;
        }

        int[] groupsAscending() {
            return LoadBalancer.ascending(totals.length, group -> totals[group]);
        }
    }

    /** @param current index of each shard's group, or a negative number if it must get a new one */
    UnevenBalancer(int[] current, int groups, UnitStats stats, PlannerLimits limits) {
        this.limits = limits;
        owners = new int[current.length];
        Arrays.fill(owners, NONE);
        shardsOf = new BitSet[groups];
        Arrays.setAll(shardsOf, group -> new BitSet());
        size = new Measure(stats.sizes());
        load = new Measure(stats.loads());
        assignAll(current);
    }

    /** Returns the index of each shard's new group. */
    int[] balance() {
        // Largest first, to the smallest group (Graham, 1969).
        IntStream.range(0, owners.length)
                .filter(shard -> owners[shard] == NONE)
                .boxed()
                .sorted(Comparator.comparingDouble(shard -> -size.of(shard)))
                .forEachOrdered(shard -> assign(shard, size.groupsAscending()[0]));
        balance(size, Double.POSITIVE_INFINITY);
        balance(load, size.share * (1 + (limits.startDeviation() + limits.stopDeviation()) / 2));
        return owners;
    }

    private void balance(Measure measure, double maxGroupBytes) {
        double[] before = measure.excesses();
        int[] original = owners.clone();
        candidates = 0;
        boolean mayImprove = Arrays.stream(before).anyMatch(excess -> excess > limits.startDeviation());
        while (mayImprove && candidates < MAX_CANDIDATES) {
            mayImprove =
                    relieveOneGroup(measure, false, maxGroupBytes) || relieveOneGroup(measure, true, maxGroupBytes);
        }
        // If the target is out of reach, noise in the measurements would otherwise cause moves forever.
        double gain = sumOfSquares(before) - sumOfSquares(measure.excesses());
        if (!mayImprove && gain < limits.stopDeviation() * limits.stopDeviation()) {
            assignAll(original);
        }
    }

    private static double sumOfSquares(double[] values) {
        return Arrays.stream(values).map(value -> value * value).sum();
    }

    private boolean relieveOneGroup(Measure measure, boolean isSwap, double maxGroupBytes) {
        double[] excesses = measure.excesses();
        int[] groups = measure.groupsAscending();
        for (int from = groups.length - 1; from > 0; from--) {
            for (int to = 0; to < from && excesses[groups[from]] > limits.stopDeviation(); to++) {
                if (candidates < MAX_CANDIDATES && exchange(measure, groups[from], groups[to], isSwap, maxGroupBytes)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Makes the move or swap that lowers the larger of two totals the most, and returns whether there is one. */
    private boolean exchange(Measure measure, int from, int to, boolean isSwap, double maxGroupBytes) {
        double gap = measure.totals[from] - measure.totals[to];
        double bestGain = isSwap ? MIN_SWAP_GAIN * measure.share : 0;
        int bestSent = NONE;
        int bestReturned = NONE;
        int[] returnable = isSwap ? movableShards(measure, to) : new int[] {NONE};
        for (int sent : movableShards(measure, from)) {
            for (int i = 0; i < returnable.length && candidates++ < MAX_CANDIDATES; i++) {
                double transfer = measure.of(sent) - measure.of(returnable[i]);
                double gain = Math.min(transfer, gap - transfer);
                double bytes = size.of(sent) - size.of(returnable[i]);
                boolean fits = bytes == 0 || size.totals[bytes > 0 ? to : from] + Math.abs(bytes) <= maxGroupBytes;
                if (gain > bestGain && fits) {
                    bestGain = gain;
                    bestSent = sent;
                    bestReturned = returnable[i];
                }
            }
        }
        assign(bestSent, to);
        assign(bestReturned, from);
        return bestSent != NONE;
    }

    private int[] movableShards(Measure measure, int group) {
        int filling = measure.fillingShard(group);
        return shardsOf[group].stream().filter(shard -> shard != filling).toArray();
    }

    private void assignAll(int[] groups) {
        for (int shard = 0; shard < groups.length; shard++) {
            assign(shard, groups[shard]);
        }
    }

    private void assign(int shard, int group) {
        if (shard == NONE || group < 0) {
            return;
        }
        if (owners[shard] != NONE) {
            add(shard, owners[shard], -1);
        }
        owners[shard] = group;
        add(shard, group, 1);
    }

    private void add(int shard, int group, int sign) {
        shardsOf[group].set(shard, sign > 0);
        size.totals[group] += sign * size.of(shard);
        load.totals[group] += sign * load.of(shard);
    }
}
