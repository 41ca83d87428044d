package io.grape.ingest.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.qdrant.client.grpc.Points;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Behaviour of Qdrant that another Grape does not show. The responses are written from its specification. */
class QdrantSourceTest {
    private static final Map<String, String> RESULTS = Map.of(
            "GET ", """
            {"points_count": null, "payload_schema": {"a": {"data_type": "keyword", "points": 1}},
             "config": {"quantization_config": null, "optimizer_config": {"max_segment_size": null},
                        "params": {"vectors": {"size": 1, "distance": "Dot"}, "sharding_method": "custom"}}}""",
            "GET /aliases", "{'aliases': []}",
            "GET /cluster",
                    "{'local_shards': [{'shard_key': 'a'}], 'remote_shards': [{'shard_key': 'a'}, {'shard_key': 1}]}",
            "POST /points/scroll", "{'points': [{'id': 5, 'vector': null, 'shard_key': 1}], 'next_page_offset': null}",
            "POST /points", "[{'id': 5, 'vector': [2.0], 'payload': null}]");

    private final Queue<Integer> temporaryFailures = new ConcurrentLinkedQueue<>(List.of(429, 500));

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String result = RESULTS.get(exchange.getRequestMethod() + " "
                    + exchange.getRequestURI().getPath().replace("/collections/c", ""));
            if (!"key".equals(exchange.getRequestHeaders().getFirst("api-key"))) {
                exchange.sendResponseHeaders(401, -1);
            } else if (temporaryFailures.poll() instanceof Integer status) {
                exchange.sendResponseHeaders(status, -1);
            } else if (result == null) {
                exchange.sendResponseHeaders(404, -1);
            } else {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write(("{'result':" + result + "}").replace("'", "\"").getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    @Test
    void readsAnOverloadedServerThatLacksNewerRequests() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::respond);
        server.start();
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
        try (var source = new QdrantSource(url, "key", 0);
                var anonymous = new QdrantSource(url, "", 0)) {
            RemoteCollection collection = source.open("c");
            assertThat(collection.description().shardKeys()).containsExactly(ShardKey.of("a"), ShardKey.of(1));
            assertThat(collection.description().schema().indexes()).hasSize(1);
            assertThat(collection.count(Filter.all())).isEqualTo(2);
            RemotePoint first = collection.scan("").nextPage().getFirst();
            assertThat(collection.scan(first.cursor()).nextPage())
                    .extracting(RemotePoint::shardKey)
                    .containsExactly(ShardKey.of("a"));
            List<Point> sample = new ArrayList<>();
            collection.sample(10, Filter.all(), point -> sample.add(point.point()));
            assertThat(sample).containsExactly(Point.of(5, new float[] {2}));
            assertThatThrownBy(anonymous::names).hasMessageContainingAll("401", "--source-key-file");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void waitsForDeferredPointsAndReadsFromAMajority() throws IOException {
        Queue<String> queues =
                new ConcurrentLinkedQueue<>(List.of("{}", "{'length': 0, 'deferred_points': 4}", "{'length': 0}"));
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/collections/c", exchange -> {
            String result = switch (exchange.getRequestURI().toString().replace("/collections/c", "")) {
                case "" -> "{'config': {'params': {'replication_factor': 3}}, 'update_queue': " + queues.remove() + "}";
                case "/aliases" -> "{'aliases': []}";
                case "/points/count?consistency=majority", "/points/count?consistency=all" -> "{'count': 7}";
                case "/points/scroll?consistency=majority" -> "{'points': [{'id': 5}]}";
                default -> "{'count': 0, 'points': []}";
            };
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write(("{'result':" + result + "}").replace("'", "\"").getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        try (var source = new QdrantSource(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()), "", 0)) {
            RemoteCollection collection = source.open("c");
            List<String> notes = new ArrayList<>();

            collection.awaitVisible(notes::add);

            assertThat(queues).isEmpty();
            assertThat(notes).singleElement().asString().contains("4 queued updates or deferred points");
            assertThat(collection.count(Filter.all())).isEqualTo(7);
            assertThat(collection.scan("").nextPage()).hasSize(1);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void reportsDivergedReplicasAndSamplesOneOfThem() throws IOException {
        Map<String, String> results = Map.of(
                "/points/count?consistency=all", "{'count': 600}",
                "/points/count?consistency=majority", "{'count': 1000}",
                "/points/query", "{'points': [{'id': 5}]}",
                "/points/query?consistency=majority", "{'points': []}",
                "/points?consistency=majority", "[{'id': 5, 'vector': [2.0]}]");

        withReplicatedSource(results, collection -> {
            List<Point> sample = new ArrayList<>();
            collection.sample(10, Filter.all(), point -> sample.add(point.point()));

            assertThat(sample).containsExactly(Point.of(5, new float[] {2}));
            assertThat(collection.description().notes())
                    .singleElement()
                    .asString()
                    .contains("600", "1000", "another node");
        });
    }

    @Test
    void readsTheRemainingReplicasWhileOneIsUnavailable() throws IOException {
        Map<String, String> results =
                Map.of("/points/count", "{'count': 1}", "/points/scroll", "{'points': [{'id': 5}]}");

        withReplicatedSource(results, collection -> {
            assertThat(collection.description().notes())
                    .singleElement()
                    .asString()
                    .contains("unavailable");
            assertThat(collection.count(Filter.all())).isEqualTo(1);
            assertThat(collection.scan("").nextPage()).hasSize(1);
        });
    }

    /** Runs a test against a collection with three replicas, whose other requests get status 500. */
    private static void withReplicatedSource(Map<String, String> results, Consumer<RemoteCollection> test)
            throws IOException {
        Map<String, String> all = new HashMap<>(results);
        all.put("", "{'config': {'params': {'replication_factor': 3}}}");
        all.put("/aliases", "{'aliases': []}");
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/collections/c", exchange -> {
            String result = all.get(exchange.getRequestURI().toString().replace("/collections/c", ""));
            try (exchange) {
                exchange.sendResponseHeaders(result == null ? 500 : 200, 0);
                exchange.getResponseBody()
                        .write(("{'result':" + result + "}").replace("'", "\"").getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        try (var source = new QdrantSource(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()), "", 0)) {
            test.accept(source.open("c"));
        } finally {
            server.stop(0);
        }
    }

    @Test
    @SuppressWarnings("deprecation")
    void decodesTheVectorsOfOlderServers() {
        Points.VectorOutput dense =
                Points.VectorOutput.newBuilder().addData(1).addData(2).build();
        assertThat(QdrantGrpc.vector(dense)).isEqualTo(Vector.dense(1, 2));
        assertThat(QdrantGrpc.vector(dense.toBuilder().setVectorsCount(2).build()))
                .isEqualTo(Vector.multi(new float[] {1}, new float[] {2}));
        assertThat(QdrantGrpc.vector(dense.toBuilder()
                        .setIndices(Points.SparseIndices.newBuilder().addData(3).addData(-1))
                        .build()))
                .isEqualTo(Vector.sparse(new int[] {3, -1}, new float[] {1, 2}));
    }
}
