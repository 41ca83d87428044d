package io.grape.vectors.search;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;

/**
 * Chooses the cheapest strategy for a search, assuming that its filter is independent of the vectors. The
 * unit of cost is the time to estimate one distance during a scan. Immutable.
 *
 * @param dimension number of vector dimensions
 * @param hasCodes whether quantized codes can be scanned in place of the vectors
 */
public record SearchPlanner(int dimension, boolean hasCodes) {
    /** Largest candidate list of a graph search. */
    public static final int MAX_EF = 1 << 14;

    private static final int BASE_EF = 128;

    /** Smaller shares do not lower the default further, because a short candidate list gets stuck in local minima. */
    private static final double MIN_SHARE = 1.0 / 9;

    /** Size of the largest graph that is searched with {@link #BASE_EF} by default. */
    private static final double BASE_EF_NODES = 50_000;

    /** The default grows in steps of this fraction, because each step enlarges the buffers of every searcher. */
    private static final double EF_GROWTH_STEP = 0.125;

    /** Expected number of matches in the candidate list of the unfiltered search from which ACORN starts. */
    public static final int ACORN_PROBE_MATCHES = 6;

    /** Below this selectivity, two hops reach too few matches to keep them connected. */
    private static final double MIN_ACORN_SELECTIVITY = 0.04;

    private static final double MAX_ACORN_SELECTIVITY = 0.3;

    /** A quantized scan must prepare the query and rescore several rows per result, so it needs more than this. */
    private static final int EXACT_ROWS_PER_RESULT = 20;

    private static final int COST_PER_EF = 40;

    /** Costs that do not depend on the vectors, in dimensions scored. */
    private static final double ROW_OVERHEAD = 400;

    /** What the signs of a row cost in a sweep, per dimension and in addition. From 256 bits, memory sets the pace. */
    private static final double SIGN_COST = Kernels.vectorBytes() < 32 ? 0.25 : 0.15;

    private static final double SIGNS_OVERHEAD = 16;

    /** The least candidate list size of the search that gives a sweep its first threshold. */
    private static final int MIN_SEED_EF = 16;

    private static final double NEIGHBOR_LIST_COST = 4_000;
    private static final double PREDICATE_COST = 20_000;

    /**
     * Returns the default candidate list size: 128 or twice k, whichever is larger. Above 50,000 nodes it grows with the
     * cube root of their number, because recall at a fixed size falls as a graph grows.
     */
    @HotPath
    public static int defaultEf(int k, long nodes) {
        double growth = Math.max(1, Math.rint(Math.cbrt(nodes / BASE_EF_NODES) / EF_GROWTH_STEP) * EF_GROWTH_STEP);
        return (int) Math.min(MAX_EF, Math.max(BASE_EF, 2.0 * k) * growth);
    }

    /**
     * Returns the default candidate list size for a graph that holds a random {@code share} of the searched points. Only
     * its best few results survive the merge, so the default for all the points is scaled by the share's square root.
     */
    @HotPath
    public static int defaultEf(int k, long nodes, double share) {
        double bounded = Math.max(MIN_SHARE, share);
        return Math.max(k, (int) Math.ceil(defaultEf(k, (long) (nodes / bounded)) * Math.sqrt(bounded)));
    }

    /**
     * Chooses a strategy.
     *
     * @param matches estimated number of matching rows
     * @param rows number of rows that an unfiltered search would cover
     * @param hasBitmap whether the matches are known; otherwise finding them takes an expensive test of each row
     * @param ef candidate list size for an unfiltered search
     */
    @HotPath
    public SearchStrategy choose(long matches, long rows, boolean hasBitmap, int k, int ef) {
        double selectivity = Math.min(1, (double) Math.max(1, matches) / Math.max(1, rows));
        if (hasBitmap && selectivity >= MIN_ACORN_SELECTIVITY && selectivity <= MAX_ACORN_SELECTIVITY) {
            double cost = cost(SearchStrategy.ACORN, matches, rows, ef);
            if (cost < matches && cost < COST_PER_EF * ef / selectivity) {
                return SearchStrategy.ACORN;
            }
        }
        return isGraphCheaper(ef / selectivity, matches, rows, hasBitmap)
                ? SearchStrategy.POST_FILTER
                : scan(matches, k);
    }

    /** Returns the cost of a strategy that {@link #choose} returned for a filter with a bitmap. */
    @HotPath
    public double cost(SearchStrategy strategy, long matches, long rows, int ef) {
        double nodesPerMatch = Math.max(1, (double) rows / Math.max(1, matches));
        return switch (strategy) {
            case ACORN ->
                graphCost(ef + ACORN_PROBE_MATCHES * nodesPerMatch)
                        + ef * nodesPerMatch * NEIGHBOR_LIST_COST / (ROW_OVERHEAD + dimension);
            case GRAPH, POST_FILTER -> graphCost(ef * nodesPerMatch);
            case EXACT_SCAN, QUANTIZED_SCAN -> matches;
        };
    }

    /** Returns the cost of an unfiltered graph search. */
    @HotPath
    public static double graphCost(double ef) {
        return COST_PER_EF * ef;
    }

    /** Returns the candidate list size of the search that gives a sweep its first threshold. */
    @HotPath
    public static int seedEf(int k) {
        return Math.max(k, MIN_SEED_EF);
    }

    /** Returns the cost of a sweep whose signs rule out every row. Each one that remains adds a unit. */
    @HotPath
    public double sweepCost(int k, long rows) {
        return graphCost(seedEf(k)) + rows * (SIGNS_OVERHEAD + SIGN_COST * dimension) / (ROW_OVERHEAD + dimension);
    }

    /** Returns whether an unfiltered graph search with the given {@code ef} costs less than scanning the matches. */
    @HotPath
    public boolean isGraphCheaper(double ef, long matches, long rows, boolean hasBitmap) {
        double scanCost = matches + (hasBitmap ? 0 : rows * PREDICATE_COST / (ROW_OVERHEAD + dimension));
        return ef <= Math.min(MAX_EF, rows) && COST_PER_EF * ef < scanCost;
    }

    /** Returns the cheaper kind of scan. */
    @HotPath
    public SearchStrategy scan(long matches, int k) {
        return hasCodes && matches > (long) EXACT_ROWS_PER_RESULT * Math.max(k, 10)
                ? SearchStrategy.QUANTIZED_SCAN
                : SearchStrategy.EXACT_SCAN;
    }
}
