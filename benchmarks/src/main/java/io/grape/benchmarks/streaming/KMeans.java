package io.grape.benchmarks.streaming;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.lucene.util.VectorUtil;

/** Lloyd's algorithm. The first vectors are the initial centroids, so the result is deterministic. */
final class KMeans {
    private static final int ITERATIONS = 8;

    private KMeans() {}

    /** Partitions vectors into at most {@code count} clusters, none of which is empty. */
    static List<List<float[]>> cluster(List<float[]> vectors, int count) {
        List<List<float[]>> clusters =
                vectors.stream().limit(count).map(List::of).toList();
        for (int i = 0; i < ITERATIONS; i++) {
            List<float[]> centroids = clusters.stream().map(KMeans::mean).toList();
            Map<Integer, List<float[]>> members = new TreeMap<>();
            for (float[] vector : vectors) {
                members.computeIfAbsent(nearest(centroids, vector), _ -> new ArrayList<>())
                        .add(vector);
            }
            clusters = List.copyOf(members.values());
        }
        return clusters;
    }

    private static int nearest(List<float[]> centroids, float[] vector) {
        return IntStream.range(0, centroids.size())
                .boxed()
                .min(Comparator.comparingDouble(i -> VectorUtil.squareDistance(centroids.get(i), vector)))
                .orElseThrow();
    }

    private static float[] mean(List<float[]> vectors) {
        float[] mean = new float[vectors.getFirst().length];
        for (float[] vector : vectors) {
            for (int i = 0; i < mean.length; i++) {
                mean[i] += vector[i] / vectors.size();
            }
        }
        return mean;
    }
}
