package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.JsonHttp;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.model.Point;
import io.grape.testbed.process.Subprocess;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** OpenSearch with the Lucene engine of its k-NN plugin. Payloads are not stored. */
final class OpenSearchStore implements StreamingStore {
    private final Subprocess server;
    private final String url;
    private final Path home;
    private int ef = Peers.DEFAULT_EF;

    private OpenSearchStore(Subprocess server, int port, Path home) {
        this.server = server;
        this.url = "http://127.0.0.1:" + port;
        this.home = home;
    }

    /** Starts {@code bin/opensearch} on this JDK in an empty directory. The installation is only read. */
    static OpenSearchStore start(Path program, Path home, VectorSet set) throws IOException {
        Path defaults = program.toRealPath().resolveSibling("../config");
        Path config = Files.createDirectory(home.resolve("config"));
        Files.copy(defaults.resolve("log4j2.properties"), config.resolve("log4j2.properties"));
        String jvmOptions = Files.readString(defaults.resolve("jvm.options"));
        Files.writeString(config.resolve("jvm.options"), jvmOptions.replace("=logs/", "=" + home + "/"));
        List<Integer> ports = FreePorts.find(2);
        Files.writeString(config.resolve("opensearch.yml"), """
                discovery.type: single-node
                network.host: 127.0.0.1
                http.port: %1$d
                transport.port: %2$d
                path.data: '%3$s/data'
                path.logs: '%3$s/logs'
                cluster.routing.allocation.disk.threshold_enabled: false
                """.formatted(ports.get(0), ports.get(1), home));
        List<String> command = Peers.unprivileged(
                home,
                "env",
                "OPENSEARCH_JAVA_HOME=" + System.getProperty("java.home"),
                "OPENSEARCH_PATH_CONF=" + config,
                "OPENSEARCH_TMPDIR=" + Files.createDirectory(home.resolve("tmp")),
                program.toString());
        Subprocess server = Subprocess.start(command, home.resolve("opensearch.log"));
        OpenSearchStore store = new OpenSearchStore(server.awaitOutput("] started"), ports.getFirst(), home);
        try {
            store.createIndex(set);
            return store;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private void createIndex(VectorSet set) {
        call("PUT", "", JsonMapper.shared().readTree("""
                {"settings": {"index.knn": true, "number_of_shards": 1, "number_of_replicas": 0,
                              "refresh_interval": "1s", "translog.durability": "request"},
                 "mappings": {"properties": {"v": {"type": "knn_vector", "dimension": %d,
                              "method": {"name": "hnsw", "engine": "lucene", "space_type": "%s"}}}}}
                """.formatted(
                        set.dimension(), set.isAngular() ? "cosinesimil" : "l2")));
    }

    private JsonNode call(String method, String suffix, Object... lines) {
        JsonNode response = JsonHttp.call(method, url + "/points" + suffix, lines);
        // A bulk request has status 200 even if its items failed.
        if (response.path("errors").asBoolean(false)) {
            throw new IllegalStateException("OpenSearch rejected a write: " + response.findValue("error"));
        }
        return response;
    }

    @Override
    public String settings() {
        return "OpenSearch " + JsonHttp.call("GET", url).at("/version/number").asString()
                + "; durability: translog fsync on every request; freshness: refresh every second, so searches miss"
                + " recent writes; one shard, Lucene HNSW with default parameters";
    }

    @Override
    public void upsert(List<Point> points) {
        List<Object> lines = new ArrayList<>();
        for (Point point : points) {
            lines.add(action("index", point.id().number()));
            lines.add(Map.of("v", VectorStore.vectorOf(point)));
        }
        call("POST", "/_bulk", lines.toArray());
    }

    @Override
    public void delete(long[] ids) {
        call(
                "POST",
                "/_bulk",
                LongStream.of(ids).mapToObj(id -> action("delete", id)).toArray());
    }

    private static Object action(String name, long id) {
        return Map.of(name, Map.of("_id", Long.toString(id)));
    }

    @Override
    public int[] nearestIds(float[] query) {
        // Lucene's candidate list has k entries.
        var knn = Map.of("knn", Map.of("v", Map.of("vector", query, "k", ef)));
        return call("POST", "/_search", Map.of("size", Points.K, "_source", false, "query", knn))
                .requiredAt("/hits/hits")
                .valueStream()
                .mapToInt(hit -> Integer.parseInt(hit.required("_id").asString()))
                .toArray();
    }

    @Override
    public void setEf(int ef) {
        this.ef = ef;
    }

    @Override
    public List<Long> pids() {
        return List.of(server.pid());
    }

    @Override
    public List<Path> dataDirectories() {
        return List.of(home.resolve("data"));
    }

    @Override
    public void close() {
        server.close();
    }
}
