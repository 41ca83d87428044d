package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grape.cli.GrapeCli;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.IoUtil;

/** Nodes that run {@code grape serve} as separate processes on loopback. They are numbered from 1. */
final class ProcessCluster implements AutoCloseable {
    private static final Map<Integer, ProcessCluster> SHARED = new HashMap<>();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final List<String> JVM_OPTIONS = List.of("-Xmx512m", "-XX:TieredStopAtLevel=1");

    private final LocalCluster nodes;

    private ProcessCluster(LocalCluster nodes) {
        this.nodes = nodes;
    }

    /** Returns a cluster that lives as long as the JVM. Use unique collection names, and restart what you kill. */
    static synchronized ProcessCluster shared(int size) {
        return SHARED.computeIfAbsent(size, key -> {
            ProcessCluster cluster = start(key);
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            return cluster;
        });
    }

    /** Starts a cluster and waits until every node is ready. The logs stay in {@code target}. */
    static ProcessCluster start(int size) {
        try {
            Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "cluster");
            LocalCluster nodes = LocalCluster.create(
                    new ClusterSpec(size, directory, GrapeCli.class.getName(), "force", JVM_OPTIONS), false);
            nodes.setClusterKey("groups", "per-node");
            nodes.startAll();
            ProcessCluster cluster = new ProcessCluster(nodes);
            nodes.nodeIds().forEach(cluster::awaitReady);
            return cluster;
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    String httpUrl(int node) {
        return nodes.httpUrl(node);
    }

    int grpcPort(int node) {
        return URI.create(nodes.grpcUrl(node)).getPort();
    }

    /** Returns the endpoint of the native protocol. */
    String address(int node) {
        return nodes.endpoint(node);
    }

    /** Connects Qdrant's Java client to a node. */
    QdrantClient qdrant(int node) {
        return new QdrantClient(QdrantGrpcClient.newBuilder("127.0.0.1", grpcPort(node), false)
                .withTimeout(Duration.ofMinutes(1))
                .build());
    }

    /** Sends a REST request, and fails unless it succeeds. */
    String send(int node, String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(httpUrl(node) + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response =
                HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        return response.body();
    }

    /** Returns the leader of the first data group. */
    int leader() {
        try (GrapeClient client = GrapeClient.connect(
                ClientConfig.builder().endpoints(nodes.endpoints()).build())) {
            return await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.admin().status().groups().get(1).leaderNodeId(), node -> node > 0);
        }
    }

    /** Sends SIGKILL and waits for the process to exit. */
    void kill(int node) {
        nodes.kill(node);
    }

    /** Starts a killed node and waits until it is ready. */
    void restart(int node) {
        try {
            nodes.start(node);
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        awaitReady(node);
    }

    private void awaitReady(int node) {
        await("node ready; see " + nodes.log(node))
                .atMost(Duration.ofMinutes(3))
                .failFast(() -> !nodes.isRunning(node))
                .ignoreExceptions()
                .untilAsserted(() -> send(node, "GET", "/readyz", ""));
    }

    @Override
    public void close() {
        nodes.close();
        nodes.nodeIds().forEach(node -> IoUtil.delete(nodes.dataDirectory(node).toFile(), true));
    }
}
