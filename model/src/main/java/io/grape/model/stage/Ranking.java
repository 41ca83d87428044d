package io.grape.model.stage;

import io.grape.model.PointId;
import io.grape.model.Scalars;
import io.grape.model.query.FacetCount;
import io.grape.model.query.Query;
import io.grape.model.schema.Metric;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The order of results, shared by the groups and every merge. Each order is total, so the merged result does not
 * depend on how points are divided among groups.
 */
public final class Ranking {
    /** Booleans, then integers, then strings, each ascending. */
    public static final Comparator<Object> FACET_VALUES = Scalars::compare;

    /** Most frequent first, and ties by value. */
    public static final Comparator<FacetCount> FACET_COUNTS =
            Comparator.comparingLong(FacetCount::count).reversed().thenComparing(FacetCount::value, FACET_VALUES);

    private Ranking() {}

    /** Returns whether a lower score is better. */
    public static boolean isAscending(Metric metric) {
        return metric == Metric.EUCLIDEAN || metric == Metric.MANHATTAN;
    }

    /** Returns the order by score, best first, and ties by id. */
    public static <T, I extends Comparable<I>> Comparator<T> byScore(
            boolean isAscending, ToDoubleFunction<T> score, Function<T, I> id) {
        return (a, b) -> {
            double left = score.applyAsDouble(a);
            double right = score.applyAsDouble(b);
            // Unlike Double.compare, == treats the two zeros as a tie.
            if (left == right) {
                return id.apply(a).compareTo(id.apply(b));
            }
            return isAscending ? Double.compare(left, right) : Double.compare(right, left);
        };
    }

    /** Returns the order of a stage's hits. */
    public static Comparator<StageHit> of(Stage.Points stage, Metric metric) {
        if (stage.request().query() instanceof Query.OrderBy orderBy) {
            Comparator<StageHit> byValue =
                    Comparator.comparing(hit -> Objects.requireNonNull(hit.orderValue()), Scalars::compare);
            return (orderBy.descending() ? byValue.reversed() : byValue).thenComparing(StageHit::position);
        }
        return stage.request().query() instanceof Query.Sample
                ? byScore(false, hit -> priorityOf(hit, stage.seed()), StageHit::position)
                : byScore(isAscending(metric), StageHit::score, StageHit::position);
    }

    /**
     * Returns the first {@code limit} entries in the given order, keeping one per {@code identity}. Duplicates occur
     * while two groups serve a migrating shard.
     */
    public static <T> List<T> best(List<T> entries, Comparator<T> order, Function<T, ?> identity, int limit) {
        List<T> sorted = new ArrayList<>(entries);
        sorted.sort(order);
        List<T> best = new ArrayList<>();
        Set<Object> seen = HashSet.newHashSet(Math.min(limit, sorted.size()));
        for (int i = 0; i < sorted.size() && best.size() < limit; i++) {
            if (seen.add(identity.apply(sorted.get(i)))) {
                best.add(sorted.get(i));
            }
        }
        return best;
    }

    /** Returns a pseudo-random priority from 0 to 1. The points with the highest priorities are a uniform sample. */
    public static double samplePriority(long seed, PointId id) {
        return (double) (mix(mix(mix(seed) ^ id.high()) ^ id.low()) >>> 11) * 0x1p-53;
    }

    private static double priorityOf(StageHit hit, long seed) {
        Number drawn = hit.orderValue();
        return drawn != null ? drawn.doubleValue() : samplePriority(seed, hit.id());
    }

    /** The SplitMix64 finalizer; see Steele, Lea and Flood (2014). */
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return z ^ (z >>> 31);
    }
}
