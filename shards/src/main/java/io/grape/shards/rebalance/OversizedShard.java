package io.grape.shards.rebalance;

import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * A shard that by itself exceeds a group's share by more than the rebalancing threshold, usually because of one shard key.
 *
 * @param shard the shard number
 * @param sizeRatio its size divided by a group's even share
 * @param loadRatio the same for its load
 */
public record OversizedShard(int shard, double sizeRatio, double loadRatio) {
    /** Keeps a report within one message. */
    private static final int MAX_REPORTED = 16;

    /** Returns the worst such shards of a cluster with the given number of data groups, in descending order. */
    public static List<OversizedShard> find(UnitStats stats, int groups, PlannerLimits limits) {
        int shards = stats.unitCount();
        double bytes =
                (double) IntStream.range(0, shards).mapToLong(stats::bytes).sum();
        double load = IntStream.range(0, shards).mapToDouble(stats::load).sum();
        double limit = 1 + limits.startDeviation();
        boolean isUneven = stats.hasUnevenSizes();
        return IntStream.range(0, shards)
                .mapToObj(shard -> new OversizedShard(
                        shard,
                        bytes == 0 ? 0 : (double) stats.bytes(shard) * groups / bytes,
                        load == 0 ? 0 : stats.load(shard) * groups / load))
                .filter(shard -> (isUneven && shard.sizeRatio > limit) || shard.loadRatio > limit)
                .sorted(Comparator.comparingDouble(shard -> -Math.max(shard.sizeRatio, shard.loadRatio)))
                .limit(MAX_REPORTED)
                .toList();
    }

    /** Returns a line for the operator. */
    public String explain() {
        return String.format(
                Locale.ROOT,
                "Shard %d is too large to balance: it has %.0f %% of a group's share of the data and %.0f %% of its share"
                        + " of the load. A shard key cannot span groups; divide its points among several keys.%n",
                shard,
                100 * sizeRatio,
                100 * loadRatio);
    }
}
