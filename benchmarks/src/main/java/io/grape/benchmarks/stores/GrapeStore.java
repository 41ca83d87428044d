package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.CallbackFuture;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CallbackClient;
import io.grape.client.CollectionClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.schema.IndexType;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Grape with default settings. All APIs of a single node search the same index; a cluster uses the collection API. */
final class GrapeStore implements VectorStore {
    static final String COLLECTION = "points";

    private static final Filter FILTER = Filter.field("year").lt(YEAR_LIMIT);

    private final BenchCluster cluster;
    private final VectorSet set;
    private final GrpcApi grpc;
    private final RestApi rest;
    private CollectionClient collection;

    /** Creates the collection. The caller remains responsible for closing the cluster. */
    GrapeStore(BenchCluster cluster, VectorSet set) {
        this.cluster = cluster;
        this.set = set;
        this.collection = cluster.createCollection(COLLECTION, set).api();
        this.grpc = new GrpcApi(URI.create(cluster.processes().grpcUrl(1)));
        this.rest = new RestApi(cluster.processes().httpUrl(1));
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
        Map<String, Api> apis = new LinkedHashMap<>();
        apis.put(name(), new CollectionApi());
        if (isSingleNode()) {
            apis.put(name() + ", callbacks", new CallbackApi());
            apis.put(name() + ", gRPC", grpc);
            apis.put(name() + ", REST", rest);
        }
        return apis;
    }

    /** The callback API has no filters. */
    @Override
    public Map<String, Search> prepareFilteredSearches() {
        collection.createIndex("year", IndexType.INTEGER);
        Await.until(
                "the payload index",
                BenchCluster.TIMEOUT,
                () -> collection.describe().unindexedPayloads() == 0);
        Map<String, Search> searches = new LinkedHashMap<>();
        searches.put(
                name(),
                query ->
                        Points.checkedIds(collection.query(Points.nearest(query).filter(FILTER))));
        if (isSingleNode()) {
            searches.put(name() + ", gRPC", grpc::searchFiltered);
            searches.put(name() + ", REST", rest::searchFiltered);
        }
        return searches;
    }

    private boolean isSingleNode() {
        return pids().size() == 1;
    }

    private String name() {
        return isSingleNode() ? "Grape, one node" : "Grape, " + pids().size() + " replicas";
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
