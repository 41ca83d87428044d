package io.grape.shards;

import java.util.stream.IntStream;

/**
 * Additive summary of a set of shards: a count and an order-independent hash.
 *
 * <p>A scatter-gather request sums the coverage reported by each group. If the sum equals {@link
 * ShardTable#coverage}, every shard was covered exactly once, even if ownership changed during the request. Immutable.
 *
 * @param count number of shards
 * @param hash sum of the per-shard hashes
 */
public record ShardCoverage(int count, long hash) {
    /** The empty set. */
    public static final ShardCoverage NONE = new ShardCoverage(0, 0);

    /** Returns this coverage plus {@code shard}, which must not already be included. */
    public ShardCoverage with(int shard) {
        return new ShardCoverage(count + 1, hash + hashOf(shard));
    }

    /** Returns the sum of this coverage and {@code other}. */
    public ShardCoverage plus(ShardCoverage other) {
        return new ShardCoverage(count + other.count, hash + other.hash);
    }

    /** Returns the coverage of the shards that {@code table} assigns to a group. Does not allocate. */
    public static ShardCoverage of(ShardTable table, int groupId) {
        return table.coverageOf(groupId);
    }

    /** Returns the coverage of distinct shards. */
    public static ShardCoverage of(IntStream shards) {
        return shards.mapToObj(NONE::with).reduce(NONE, ShardCoverage::plus);
    }

    /** Hashes one shard with the SplitMix64 finalizer (Steele, Lea and Flood, 2014). */
    public static long hashOf(int shard) {
        long z = (shard + 1) * 0x9E37_79B9_7F4A_7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return z ^ (z >>> 31);
    }
}
