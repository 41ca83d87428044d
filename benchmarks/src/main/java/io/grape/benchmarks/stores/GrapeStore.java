package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.CallbackFuture;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.client.CallbackClient;
import io.grape.client.CollectionClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.model.Payloads;
import io.grape.model.Point;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Grape with default settings. All APIs of a single node search the same index; a cluster uses the collection API. */
final class GrapeStore implements VectorStore {
    static final String COLLECTION = "points";

    private final BenchCluster cluster;
    private final VectorSet set;
    private final GrpcApi grpc;
    private CollectionClient collection;

    /** Creates the collection. The caller remains responsible for closing the cluster. */
    GrapeStore(BenchCluster cluster, VectorSet set) {
        this.cluster = cluster;
        this.set = set;
        this.collection = cluster.createCollection(COLLECTION, set).api();
        this.grpc = new GrpcApi(URI.create(cluster.processes().grpcUrl(1)));
    }

    /** Replaces the collection with an empty one. */
    void clear() {
        cluster.client().dropCollectionPermanently(COLLECTION);
        collection = cluster.createCollection(COLLECTION, set).api();
    }

    @Override
    public String settings() {
        return "sync policy force, linearizable searches; the callback API returns no payloads";
    }

    @Override
    public Map<String, Api> apis() {
        if (pids().size() > 1) {
            return Map.of("Grape, " + pids().size() + " replicas", new CollectionApi());
        }
        Map<String, Api> apis = new LinkedHashMap<>();
        apis.put("Grape, one node", new CollectionApi());
        apis.put("Grape, one node, callbacks", new CallbackApi());
        apis.put("Grape, one node, gRPC", grpc);
        apis.put("Grape, one node, REST", new RestApi(cluster.processes().httpUrl(1)));
        return apis;
    }

    @Override
    public double finishIndexing() {
        return cluster.awaitIndexed();
    }

    @Override
    public void setEf(int ef) {
        collection.setDefaultEf(ef);
    }

    @Override
    public List<Long> pids() {
        return cluster.pids();
    }

    @Override
    public void close() {
        grpc.close();
    }

    private final class CollectionApi implements Api {
        @Override
        public void upsert(List<Point> points) {
            collection.upsert(points);
        }

        @Override
        public int[] search(float[] query) {
            return Points.checkedIds(collection.query(Points.nearest(query)));
        }
    }

    private final class CallbackApi implements Api {
        private final CallbackClient callbacks = cluster.client().callbacks(BenchCluster.TIMEOUT);

        @Override
        public void upsert(List<Point> points) {
            PointBatch batch = new PointBatch(set.dimension());
            for (Point point : points) {
                batch.add(point.id().number(), VectorStore.vectorOf(point), Payloads.toBytes(point.payload()));
            }
            CallbackFuture.send(reply -> callbacks.upsert(collection.info(), batch, reply))
                    .join();
        }

        @Override
        public int[] search(float[] query) {
            CollectionInfo target = collection.info();
            return CallbackFuture.send(
                            reply -> callbacks.search(target, query, Points.K, Consistency.LINEARIZABLE, reply))
                    .join();
        }
    }
}
