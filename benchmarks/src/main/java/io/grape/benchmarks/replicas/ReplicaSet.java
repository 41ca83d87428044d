package io.grape.benchmarks.replicas;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.benchmarks.qdrant.Connection;
import io.grape.benchmarks.qdrant.HttpConnection;
import io.grape.benchmarks.vectors.data.LatentVectors;
import io.grape.cli.demo.cluster.Await;
import io.grape.model.json.PackedArray;
import io.grape.model.json.Trees;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.CloseHelper;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Three running nodes with one replicated collection, and the measurements on them. Not thread-safe.
 */
final class ReplicaSet {
    static final int NODES = 3;
    static final int WRITERS = 6;
    static final int DIMENSION = 100;

    private static final String COLLECTION = "/collections/bench";

    /** After this many writes, a cluster has recovered from the loss of a node. */
    private static final int RECOVERED_WRITES = 200;

    private static final double RETRY_SECONDS = 0.005;

    private final List<ApiServer> nodes;
    private final boolean isStrong;
    private final String upsert;
    private final LatentVectors vectors = new LatentVectors(DIMENSION);
    private final AtomicLong nextId = new AtomicLong();

    /** The longest time between two acknowledged writes, which is a lower bound unless writes resumed, and the first error. */
    record Gap(double ms, boolean hasResumed, String error) {}

    /** Creates the collection. Qdrant's strong mode orders writes through one replica, and writes and reads a majority. */
    ReplicaSet(List<ApiServer> nodes, boolean isStrong) {
        this.nodes = nodes;
        this.isStrong = isStrong;
        this.upsert = "PUT " + COLLECTION + "/points?wait=true" + (isStrong ? "&ordering=strong" : "");
        nodes.getFirst()
                .call(
                        "PUT",
                        COLLECTION,
                        Map.of(
                                "vectors",
                                Map.of("size", DIMENSION, "distance", "Cosine"),
                                "replication_factor",
                                NODES,
                                "write_consistency_factor",
                                isStrong ? 2 : 1));
        nodes.forEach(
                node -> Await.until("active replicas", BenchCluster.TIMEOUT, () -> node.hasActiveReplicas("bench")));
    }

    private byte[] point(long id, int writer) {
        float[] vector = new float[DIMENSION];
        vectors.read(id * NODES + writer, vector);
        ObjectNode point =
                Trees.object("vector", new PackedArray.Components(vector)).put("id", id);
        point.set("payload", Points.payload(id).put("writer", writer));
        return Trees.toJsonBytes(Trees.object("points", point.arrayNode().add(point)));
    }

    private Connection connect(int node) {
        return new HttpConnection(nodes.get(node % NODES).rest(), BenchCluster.TIMEOUT);
    }

    /** Inserts one point per request, with two writers on each node. */
    Outcome write(double seconds) {
        AtomicInteger writers = new AtomicInteger();
        return Connection.send(
                WRITERS,
                () -> connect(writers.getAndIncrement()),
                connection -> connection.call(upsert, point(nextId.getAndIncrement(), 0)),
                load -> load.run(seconds));
    }

    /** Writes new points through all nodes at once, each with its own content, and returns on how many the nodes later differ. */
    long race(int points, double settleSeconds) {
        long first = nextId.getAndAdd(points);
        List<Long> ids = LongStream.range(first, first + points).boxed().toList();
        List<Connection> connections =
                IntStream.range(0, NODES).mapToObj(this::connect).toList();
        try (ExecutorService writers = Executors.newFixedThreadPool(NODES)) {
            for (long id : ids) {
                CompletableFuture.allOf(IntStream.range(0, NODES)
                                .mapToObj(node -> CompletableFuture.runAsync(
                                        () -> connections.get(node).call(upsert, point(id, node)), writers))
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
            }
        } finally {
            CloseHelper.closeAll(connections);
        }
        BenchCluster.pause(settleSeconds);
        List<Map<Long, JsonNode>> views =
                nodes.stream().map(node -> payloads(node, ids)).toList();
        return ids.stream()
                .filter(id ->
                        views.stream().map(view -> view.get(id)).distinct().count() > 1
                                || !views.getFirst().containsKey(id))
                .count();
    }

    private Map<Long, JsonNode> payloads(ApiServer node, List<Long> ids) {
        return node.call(
                        "POST",
                        COLLECTION + "/points" + (isStrong ? "?consistency=majority" : ""),
                        Map.of("ids", ids, "with_payload", true))
                .valueStream()
                .collect(Collectors.toMap(point -> point.required("id").asLong(), point -> point.required("payload")));
    }

    /** Kills a node, and writes through another one until writes have resumed or the time is up. */
    Gap kill(int victim, double maxSeconds) {
        ApiServer survivor = nodes.get((victim + 1) % NODES);
        long lastNs = System.nanoTime();
        long endNs = lastNs + Math.round(maxSeconds * 1e9);
        ProcessHandle.of(nodes.get(victim).pids().getFirst()).orElseThrow().destroyForcibly();
        long gapNs = 0;
        int written = 0;
        String error = "";
        while (written < RECOVERED_WRITES && System.nanoTime() - endNs < 0) {
            // A timeout of zero would mean none.
            Duration remaining =
                    Duration.ofNanos(Math.max(0, endNs - System.nanoTime())).plusMillis(1);
            try (Connection connection = new HttpConnection(survivor.rest(), remaining)) {
                connection.call(upsert, point(nextId.getAndIncrement(), 0));
                gapNs = Math.max(gapNs, System.nanoTime() - lastNs);
                lastNs = System.nanoTime();
                written++;
            } catch (UncheckedIOException unavailable) {
                error = error.isEmpty() ? unavailable.getMessage() : error;
                BenchCluster.pause(RETRY_SECONDS);
            }
        }
        long openGapNs = System.nanoTime() - lastNs;
        return new Gap(Math.max(gapNs, openGapNs) / 1e6, openGapNs < gapNs, error);
    }
}
