package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.JsonHttp;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.model.Point;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Grape with default settings and no client other than REST. Requests go to each node in turn. */
public final class GrapeRestStore implements StreamingStore {
    private final BenchCluster cluster;
    private final VectorSet set;
    private final List<RestApi> nodes;
    private final AtomicInteger requests = new AtomicInteger();

    /** Zero leaves the choice to the server. */
    private int ef;

    private GrapeRestStore(BenchCluster cluster, VectorSet set) {
        this.cluster = cluster;
        this.set = set;
        this.nodes = cluster.processes().nodeIds().stream()
                .map(node -> new RestApi(cluster.processes().httpUrl(node)))
                .toList();
    }

    /** Starts nodes in an empty directory and creates the collection. */
    public static GrapeRestStore start(int nodes, Path home, VectorSet set) throws IOException {
        GrapeRestStore store = new GrapeRestStore(BenchCluster.ofNodes(nodes).start(home), set);
        try {
            store.createCollection();
            return store;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private void createCollection() {
        var vectors = Map.of("size", set.dimension(), "distance", set.isAngular() ? "Cosine" : "Euclid");
        JsonHttp.call("PUT", nextNode().collectionUrl(), Map.of("vectors", vectors));
    }

    /** Replaces the collection with an empty one, and restores the default {@code ef}. */
    public void clear() {
        JsonHttp.call("DELETE", nextNode().collectionUrl());
        createCollection();
        ef = 0;
    }

    /** Returns the nodes, which are closed with this store. */
    public BenchCluster cluster() {
        return cluster;
    }

    private RestApi nextNode() {
        return nodes.get(Math.floorMod(requests.getAndIncrement(), nodes.size()));
    }

    @Override
    public String settings() {
        return "REST; durability: fsync on a majority before the response; freshness: linearizable; default index";
    }

    @Override
    public void upsert(List<Point> points) {
        nextNode().upsert(points);
    }

    @Override
    public void delete(long[] ids) {
        nextNode().call("POST", "/delete?wait=true", Map.of("points", ids));
    }

    @Override
    public int[] nearestIds(float[] query) {
        Map<String, ?> request = ef == 0
                ? Map.of("query", query, "limit", Points.K)
                : Map.of("query", query, "limit", Points.K, "params", Map.of("hnsw_ef", ef));
        return nextNode()
                .call("POST", "/query", request)
                .required("points")
                .valueStream()
                .mapToInt(hit -> hit.required("id").intValue())
                .toArray();
    }

    @Override
    public void setEf(int ef) {
        this.ef = ef;
    }

    @Override
    public List<Long> pids() {
        return cluster.pids();
    }

    @Override
    public List<Path> dataDirectories() {
        return cluster.processes().nodeIds().stream()
                .map(cluster.processes()::dataDirectory)
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
