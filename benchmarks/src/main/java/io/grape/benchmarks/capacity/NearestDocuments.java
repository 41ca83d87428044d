package io.grape.benchmarks.capacity;

import io.grape.benchmarks.capacity.Documents.Subset;
import io.grape.benchmarks.harness.Points;
import io.grape.model.Point;
import io.grape.model.Vector;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tracks the exact results of some queries while the points stream past. Exact searches on the server would read all
 * vectors once per query. Not thread-safe.
 */
final class NearestDocuments {
    /** The queries by dimension, which lets the compiler vectorize the loop over them. */
    private final float[][] components;

    private final float[] products;

    /** For each subset and query, the best points so far, worst first. */
    private final Map<Subset, List<PriorityQueue<Match>>> best = new EnumMap<>(Subset.class);

    /** For each subset and query, the score that a further point must beat. */
    private final Map<Subset, float[]> thresholds = new EnumMap<>(Subset.class);

    private record Match(long id, float score) {}

    NearestDocuments(Documents documents, int queries) {
        components = new float[documents.dimension()][queries];
        products = new float[queries];
        for (int query = 0; query < queries; query++) {
            float[] vector = documents.query(query);
            for (int i = 0; i < vector.length; i++) {
                components[i][query] = vector[i];
            }
        }
        for (Subset subset : Subset.values()) {
            float[] limits = new float[queries];
            Arrays.fill(limits, Float.NEGATIVE_INFINITY);
            thresholds.put(subset, limits);
            best.put(
                    subset,
                    Stream.generate(() -> new PriorityQueue<>(Comparator.comparingDouble(Match::score)))
                            .limit(queries)
                            .toList());
        }
    }

    int queries() {
        return products.length;
    }

    /** Returns the cosines of a point with the queries, apart from a factor per query. The next call overwrites them. */
    float[] score(Point point) {
        float[] vector = ((Vector.Dense) point.vectors().values().iterator().next()).values();
        double squaredNorm = 0;
        for (float component : vector) {
            squaredNorm += (double) component * component;
        }
        float scale = (float) (1 / Math.sqrt(squaredNorm));
        Arrays.fill(products, 0);
        for (int i = 0; i < vector.length; i++) {
            addScaled(components[i], scale * vector[i], products);
        }
        return products;
    }

    private static void addScaled(float[] values, float factor, float[] sums) {
        for (int i = 0; i < sums.length; i++) {
            sums[i] += factor * values[i];
        }
    }

    /** Considers a point, given its {@link #score} by an instance with the same queries. */
    void add(Point point, float[] scores) {
        for (Subset subset : Subset.values()) {
            if (subset.contains(point)) {
                offer(point.id().number(), scores, of(subset), Objects.requireNonNull(thresholds.get(subset)));
            }
        }
    }

    private static void offer(long id, float[] scores, List<PriorityQueue<Match>> results, float[] limits) {
        for (int query = 0; query < scores.length; query++) {
            if (scores[query] > limits[query]) {
                PriorityQueue<Match> matches = results.get(query);
                matches.add(new Match(id, scores[query]));
                if (matches.size() > Points.K) {
                    matches.remove();
                    limits[query] = matches.element().score();
                }
            }
        }
    }

    /** Returns the fraction of a query's exact results that are among {@code ids}. */
    double recall(Subset subset, int query, int[] ids) {
        return of(subset).get(query).stream()
                .mapToInt(match -> IntStream.of(ids).anyMatch(id -> id == match.id()) ? 1 : 0)
                .average()
                .orElse(1);
    }

    private List<PriorityQueue<Match>> of(Subset subset) {
        return Objects.requireNonNull(best.get(subset));
    }
}
