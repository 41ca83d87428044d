package io.grape.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grape.cli.GrapeCli;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.GrapeClient;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.RetrievedPoint;
import io.qdrant.client.grpc.PointsGrpc;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.agrona.IoUtil;

/** Three node processes with TLS and an API key, shared by all tests. The logs stay in {@code target}. */
final class SecuredCluster {
    private static SecuredCluster shared;

    final LocalCluster nodes;
    final String apiKey;
    private final Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "cluster");

    static synchronized SecuredCluster shared() throws Exception {
        if (shared == null) {
            shared = new SecuredCluster();
        }
        return shared;
    }

    private SecuredCluster() throws Exception {
        apiKey = grape("keys", "add", "spark", "--role", "admin", "--file", file("keys.yaml"))
                .strip();
        Files.writeString(directory.resolve("api.key"), apiKey + "\n");
        nodes = LocalCluster.create(
                new ClusterSpec(3, directory, GrapeCli.class.getName(), "force", List.of("-Xmx512m")), false);
        nodes.setClusterKey("groups", "per-node");
        nodes.enableTls();
        for (int node : nodes.nodeIds()) {
            Path config = directory.resolve("node-" + node + "/node.yaml");
            String security = "security: { keys-file: ../keys.yaml }\n";
            Files.writeString(config, Files.readString(config).replace("plain-text: true, ", "") + security);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            nodes.close();
            nodes.nodeIds()
                    .forEach(node -> IoUtil.delete(nodes.dataDirectory(node).toFile(), true));
        }));
        startStoppedNodes();
    }

    void startStoppedNodes() throws IOException {
        nodes.startAll();
        nodes.awaitGateways(Duration.ofMinutes(3));
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private static String grape(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        assertThat(GrapeCli.run(new PrintWriter(out), new PrintWriter(err), arguments))
                .as("%s%s", out, err)
                .isZero();
        return out.toString();
    }

    void ingest(String path, String collection) {
        grape(
                "ingest",
                path,
                "-c",
                collection,
                "--create",
                "--metric=dot",
                "--endpoints=" + String.join(",", nodes.endpoints()),
                "--tls-ca=" + file("ca.pem"),
                "--api-key-file=" + file("api.key"));
    }

    /** Returns modifiable options that create the collection with a metric that leaves vectors unchanged. */
    Map<String, String> options(String collection) {
        String endpoints = nodes.nodeIds().stream().map(nodes::grpcUrl).collect(Collectors.joining(","));
        return new HashMap<>(Map.of(
                "endpoints",
                endpoints.replace("http:", "https:"),
                "tls-ca",
                file("ca.pem"),
                "api-key-file",
                file("api.key"),
                "collection",
                collection,
                "create",
                "true",
                "metric",
                "dot"));
    }

    /** Returns the leader of the first data group. */
    int leader() {
        try (GrapeClient client = GrapeClient.connect(nodes.clientConfig()
                .credentials(apiKey.getBytes(StandardCharsets.UTF_8))
                .build())) {
            return await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.admin().status().groups().get(1).leaderNodeId(), node -> node > 0);
        }
    }

    /** Returns all points of a collection in id order. */
    List<RetrievedPoint> points(String collection) {
        var request =
                Points.ScrollPoints.newBuilder().setCollectionName(collection).setLimit(2000);
        request.getWithPayloadBuilder().setEnable(true);
        request.getWithVectorsBuilder().setEnable(true);
        List<RetrievedPoint> points = new ArrayList<>();
        try (Connection connection = new Connection(WriteOptions.load(options(collection)), 0)) {
            Points.ScrollResponse page;
            do {
                page = connection.call(PointsGrpc.getScrollMethod(), request.build());
                points.addAll(page.getResultList());
                request.setOffset(page.getNextPageOffset());
            } while (page.hasNextPageOffset());
        }
        return points;
    }
}
