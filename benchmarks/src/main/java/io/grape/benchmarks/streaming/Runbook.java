package io.grape.benchmarks.streaming;

import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.stores.StreamingStore;
import io.grape.model.Point;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.lucene.util.VectorUtil;

/**
 * The writes of a workload. The live points are always a window of one sequence of vectors, and each write is described
 * by the window that it leaves. Immutable.
 *
 * @param vectors the vectors in the order in which they are written
 * @param idCount the id of a vector is its position modulo this number
 * @param load writes that fill the empty collection
 * @param churn writes that follow the load
 */
record Runbook(List<float[]> vectors, int idCount, List<Window> load, List<Window> churn) {
    /** Points per request of a load or a delete. */
    static final int BULK_BATCH = 100;

    /** Points per request of the upserts at a fixed rate. */
    static final int PACED_BATCH = 20;

    /** Loads {@code points} vectors, and overwrites the oldest point with each of the others. */
    static Runbook overwriting(List<float[]> vectors, int points, int batch) {
        List<Window> churn = batches(points, vectors.size(), batch, to -> new Window(to - points, to));
        return new Runbook(vectors, points, loadOf(points), churn);
    }

    /**
     * Loads {@code points} vectors and inserts the others, cluster by cluster. After each cluster, deletes as many of the
     * oldest clusters as leaves at least {@code points}. See the streaming track in Simhadri et al., "Results of the Big
     * ANN: NeurIPS'23 competition".
     */
    static Runbook sliding(List<List<float[]>> clusters, int points) {
        List<float[]> vectors = new ArrayList<>();
        List<Window> churn = new ArrayList<>();
        int oldest = 0;
        int deleted = 0;
        for (List<float[]> cluster : clusters) {
            int written = Math.max(points, vectors.size());
            vectors.addAll(cluster);
            Window grown = new Window(deleted, vectors.size());
            churn.addAll(batches(written, grown.to(), PACED_BATCH, to -> new Window(grown.from(), to)));
            while (grown.to() - deleted - clusters.get(oldest).size() >= points) {
                deleted += clusters.get(oldest++).size();
            }
            churn.addAll(batches(grown.from(), deleted, BULK_BATCH, from -> new Window(from, grown.to())));
        }
        return new Runbook(vectors, vectors.size(), loadOf(points), churn);
    }

    private static List<Window> loadOf(int points) {
        return batches(0, points, BULK_BATCH, to -> new Window(0, to));
    }

    private static List<Window> batches(int start, int end, int batch, IntFunction<Window> windowAt) {
        return IntStream.iterate(start, first -> first < end, first -> first + batch)
                .map(first -> Math.min(end, first + batch))
                .mapToObj(windowAt)
                .toList();
    }

    /** Sends the one request that leads from a window to the next. */
    void write(StreamingStore store, Window current, Window next) {
        if (next.to() > current.to()) {
            store.upsert(IntStream.range(current.to(), next.to())
                    .mapToObj(position -> Point.of(idAt(position), vectors.get(position)))
                    .toList());
        } else {
            store.delete(IntStream.range(current.from(), next.from())
                    .mapToLong(this::idAt)
                    .toArray());
        }
    }

    private int idAt(int position) {
        return position % idCount;
    }

    /**
     * Returns the recall@10 of a search, or NaN if there was nothing to find. A search may or may not see a concurrent
     * write, so the points of such writes are removed from both the hits and the ground truth. An exact, linearizable
     * search therefore scores 1, and a stale one less.
     *
     * @param before the last write that was acknowledged before the search was sent
     * @param after the last write that was sent before the search returned
     */
    double recall(float[] query, int[] hits, Window before, Window after) {
        BitSet concurrent = new BitSet();
        IntStream.range(before.from(), after.from()).map(this::idAt).forEach(concurrent::set);
        IntStream.range(before.to(), after.to()).map(this::idAt).forEach(concurrent::set);
        int count = Points.K - (int) IntStream.of(hits).filter(concurrent::get).count();
        return nearest(query, new Window(after.from(), before.to()))
                .limit(count)
                .map(id -> IntStream.of(hits).anyMatch(hit -> hit == id) ? 1 : 0)
                .average()
                .orElse(Double.NaN);
    }

    /** Returns ids, nearest first. Cosine datasets are normalised, so Euclidean distance also ranks them correctly. */
    private IntStream nearest(float[] query, Window window) {
        record Neighbor(int id, float distance) {}
        Comparator<Neighbor> byDistance = Comparator.comparingDouble(Neighbor::distance);
        PriorityQueue<Neighbor> best = new PriorityQueue<>(byDistance.reversed());
        window.positions().forEach(position -> {
            float distance = VectorUtil.squareDistance(query, vectors.get(position));
            if (best.size() < Points.K || distance < best.element().distance()) {
                best.add(new Neighbor(idAt(position), distance));
                if (best.size() > Points.K) {
                    best.remove();
                }
            }
        });
        return best.stream().sorted(byDistance).mapToInt(Neighbor::id);
    }
}
