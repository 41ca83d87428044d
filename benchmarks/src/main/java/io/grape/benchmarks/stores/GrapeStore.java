package io.grape.benchmarks.stores;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Wanted;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.SearchHit;
import io.grape.codecs.sbe.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Grape with the default settings of {@code ./grape}, on one node or with three replicas. */
final class GrapeStore implements Store {
    private static final int OWN_WIDTH = 0;

    private final int nodes;
    private final BenchCluster cluster;
    private final CollectionInfo collection;

    private GrapeStore(int nodes, BenchCluster cluster, CollectionInfo collection) {
        this.nodes = nodes;
        this.cluster = cluster;
        this.collection = collection;
    }

    static Store start(int nodes, Path home, int dimension, boolean isAngular) throws IOException {
        BenchCluster cluster =
                BenchCluster.start(home, new Wanted(nodes, 0, 0, 0, "force", BenchCluster.DEFAULT_HEAP, ""));
        try (GrapeClient client = cluster.connect()) {
            CollectionInfo collection =
                    cluster.collection(client, "points", dimension, isAngular ? Metric.COSINE : Metric.EUCLIDEAN);
            return new GrapeStore(nodes, cluster, collection);
        }
    }

    @Override
    public String name() {
        return nodes == 1 ? "Grape, one node" : "Grape, " + nodes + " replicas";
    }

    @Override
    public String settings() {
        return "sync policy force, linearizable searches, otherwise default settings";
    }

    @Override
    public Session connect() {
        return new OfOne(cluster.connect(), collection);
    }

    @Override
    public long complete() {
        cluster.awaitWarm();
        return cluster.awaitLinked(BenchCluster.PATIENCE.multipliedBy(6));
    }

    @Override
    public List<Integer> widths() {
        return List.of(OWN_WIDTH);
    }

    @Override
    public double residentBytes() throws IOException {
        double bytes = 0;
        for (int node = 1; node <= nodes; node++) {
            bytes += SharedMemory.bytes(cluster.processes().pid(node));
        }
        return bytes;
    }

    @Override
    public void close() {
        cluster.close();
    }

    private record OfOne(GrapeClient client, CollectionInfo collection) implements Session {
        @Override
        public void store(long firstId, float[][] vectors) {
            PointBatch batch = new PointBatch(collection.dimension());
            for (int i = 0; i < vectors.length; i++) {
                batch.add(firstId + i, vectors[i]);
            }
            client.upsert(collection, batch);
        }

        @Override
        public int search(float[] query, int width, int[] found) {
            List<SearchHit> near = client.search(collection, query, found.length, Consistency.LINEARIZABLE)
                    .hits();
            for (int i = 0; i < near.size(); i++) {
                found[i] = (int) near.get(i).id();
            }
            return near.size();
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
