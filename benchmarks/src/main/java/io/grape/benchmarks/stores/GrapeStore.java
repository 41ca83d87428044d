package io.grape.benchmarks.stores;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Config;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.SearchHit;
import io.grape.model.schema.Metric;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** Grape with the default settings of {@code ./grape}, on one node or with three replicas. */
final class GrapeStore implements VectorStore {
    private static final int DEFAULT_EF = 0;

    /** The API through which sessions reach the cluster. */
    enum Protocol {
        AERON,
        GRPC,
        REST
    }

    private final int nodes;
    private final Protocol protocol;
    private final BenchCluster cluster;
    private final CollectionInfo collection;

    private GrapeStore(int nodes, Protocol protocol, BenchCluster cluster, CollectionInfo collection) {
        this.nodes = nodes;
        this.protocol = protocol;
        this.cluster = cluster;
        this.collection = collection;
    }

    static VectorStore start(int nodes, Protocol protocol, Path home, int dimension, boolean isAngular)
            throws IOException {
        BenchCluster cluster =
                BenchCluster.start(home, new Config(nodes, 0, 0, 0, "force", BenchCluster.DEFAULT_JVM_OPTIONS, ""));
        try (GrapeClient client = cluster.connect()) {
            CollectionInfo collection =
                    cluster.createCollection(client, "points", dimension, isAngular ? Metric.COSINE : Metric.EUCLIDEAN);
            return new GrapeStore(nodes, protocol, cluster, collection);
        }
    }

    @Override
    public String name() {
        String name = nodes == 1 ? "Grape, one node" : "Grape, " + nodes + " replicas";
        return switch (protocol) {
            case AERON -> name;
            case GRPC -> name + ", gRPC";
            case REST -> name + ", REST";
        };
    }

    @Override
    public String settings() {
        return "sync policy force, linearizable searches, otherwise default settings";
    }

    @Override
    public Session connect() {
        return switch (protocol) {
            case AERON -> new GrapeSession(cluster.connect(), collection);
            case GRPC -> new GrpcSession(URI.create(cluster.processes().grpcUrl(1)), collection.name());
            case REST -> new RestSession(cluster.processes().httpUrl(1), collection.name());
        };
    }

    @Override
    public long finishIndexing() {
        cluster.awaitWarmUp();
        return cluster.awaitIndexed(BenchCluster.TIMEOUT.multipliedBy(6));
    }

    @Override
    public List<Integer> efValues() {
        return List.of(DEFAULT_EF);
    }

    @Override
    public double residentBytes() throws IOException {
        double bytes = 0;
        for (int node = 1; node <= nodes; node++) {
            bytes += ProportionalSetSize.bytes(cluster.processes().pid(node));
        }
        return bytes;
    }

    @Override
    public void close() {
        cluster.close();
    }

    private record GrapeSession(GrapeClient client, CollectionInfo collection) implements Session {
        @Override
        public void upsert(long firstId, float[][] vectors) {
            PointBatch batch = new PointBatch(collection.dimension());
            for (int i = 0; i < vectors.length; i++) {
                batch.add(firstId + i, vectors[i]);
            }
            client.upsert(collection, batch);
        }

        @Override
        public int search(float[] query, int ef, int[] resultIds) {
            List<SearchHit> nearest = client.search(collection, query, resultIds.length, Consistency.LINEARIZABLE)
                    .hits();
            for (int i = 0; i < nearest.size(); i++) {
                resultIds[i] = (int) nearest.get(i).id();
            }
            return nearest.size();
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
