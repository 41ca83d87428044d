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

    private record Match(long id, double score) {}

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

    void add(Point point) {
        float[] vector = ((Vector.Dense) point.vectors().values().iterator().next()).values();
        Arrays.fill(products, 0);
        double squaredNorm = 0;
        for (int i = 0; i < vector.length; i++) {
            squaredNorm += (double) vector[i] * vector[i];
            addScaled(components[i], vector[i], products);
        }
        for (Subset subset : Subset.values()) {
            if (subset.contains(point)) {
                offer(point.id().number(), Math.sqrt(squaredNorm), of(subset));
            }
        }
    }

    private static void addScaled(float[] values, float factor, float[] sums) {
        for (int i = 0; i < sums.length; i++) {
            sums[i] += factor * values[i];
        }
    }

    private void offer(long id, double norm, List<PriorityQueue<Match>> results) {
        for (int query = 0; query < products.length; query++) {
            PriorityQueue<Match> matches = results.get(query);
            double score = products[query] / norm;
            if (matches.size() < Points.K || score > matches.element().score()) {
                matches.add(new Match(id, score));
            }
            if (matches.size() > Points.K) {
                matches.remove();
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
