package io.grape.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.admin.ClusterStatus;
import io.grape.platform.testing.Wait;
import io.grape.testbed.DiskMode;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.network.FilterRule;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Cuts the link between two of three node processes, and uses the REST port of each while it stays cut. */
class BrokenLinkSystemTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final String SCHEMA = "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}";
    private static final int POINTS = 30;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Needs no privileges, but cuts only the messages between peers, and not those of a gateway. */
    @Test
    @Tag("slow")
    void everyNodeServesWhilePeerMessagesAreDropped(@TempDir Path directory) throws IOException {
        try (FaultyCluster cluster = start(directory, false)) {
            prepare(cluster);
            cluster.setLinkBlocked(1, 2, true);
            cluster.setLinkBlocked(2, 1, true);
            checkService(cluster, 1, 2);
        }
    }

    @Test
    @Tag("slow")
    void everyNodeServesWhileAFirewallCutsALink(@TempDir Path directory) throws IOException {
        System.out.print(Subprocess.run(NamespaceLauncher.command(BrokenLinkSystemTest.class, directory.toString())));
    }

    public static void main(String[] arguments) throws IOException {
        try (FaultyCluster cluster = start(Path.of(arguments[0]), true)) {
            prepare(cluster);
            cluster.network().filter(List.of(1), List.of(2), FilterRule.DROP_ALL);
            cluster.network().filter(List.of(2), List.of(1), FilterRule.DROP_ALL);
            checkService(cluster, 1, 2);

            cluster.heal();
            awaitBalancedLeaders(cluster);
            cluster.network().filter(List.of(3), List.of(1), FilterRule.DROP_ALL);
            checkService(cluster, 1, 3);
        }
    }

    private static FaultyCluster start(Path directory, boolean hasNetwork) throws IOException {
        var options = new FaultyCluster.Options(
                FaultyCluster.FAST_START_JVM_OPTIONS, NODES.size(), _ -> "", DiskMode.SHARED, hasNetwork, false, null);
        return FaultyCluster.start(directory, NODES.size(), options.withGateways());
    }

    private static void prepare(FaultyCluster cluster) {
        awaitBalancedLeaders(cluster);
        call(cluster, 1, "PUT", "/collections/old", SCHEMA);
        NODES.forEach(node -> writeAndSearch(cluster, node, "old"));
    }

    private static void checkService(FaultyCluster cluster, int first, int second) {
        long startNs = System.nanoTime();
        NODES.forEach(node -> writeAndSearch(cluster, node, "old"));
        System.out.printf("all nodes served %d ms after the cut%n", (System.nanoTime() - startNs) / 1_000_000);
        for (int node : NODES) {
            String name = "new-" + second + "-" + node;
            call(cluster, node, "PUT", "/collections/" + name, SCHEMA);
            NODES.forEach(other -> writeAndSearch(cluster, other, name));
            awaitHealth(cluster, node, "yellow", "link between node " + first + " and node " + second);
        }
    }

    private static void writeAndSearch(FaultyCluster cluster, int node, String collection) {
        String path = "/collections/" + collection + "/points";
        List<String> points = IntStream.range(0, POINTS)
                .mapToObj(id -> "{\"id\": %d, \"vector\": [%d, 0]}".formatted(id, node))
                .toList();
        call(cluster, node, "PUT", path, "{\"points\": " + points + "}");
        JsonNode result = call(cluster, node, "POST", path + "/query", "{\"query\": [1, 0], \"limit\": 100}");
        assertThat(result.at("/result/points")
                        .valueStream()
                        .map(hit -> hit.get("score").asInt()))
                .hasSize(POINTS)
                .containsOnly(node);
    }

    private static void awaitBalancedLeaders(FaultyCluster cluster) {
        NODES.forEach(node -> awaitHealth(cluster, node, "green"));
        try (GrapeClient client =
                GrapeClient.connect(cluster.processes().clientConfig().build())) {
            Wait.until(
                    "every node to lead a data group",
                    () -> client.admin().status().groups().stream()
                            .skip(1)
                            .map(ClusterStatus.Group::leaderNodeId)
                            .toList()
                            .containsAll(NODES));
        }
    }

    private static void awaitHealth(FaultyCluster cluster, int node, String... phrases) {
        Wait.until("the health of node " + node + " to say " + List.of(phrases), () -> {
            String health = send(cluster, node, "GET", "/cluster/health", "")
                    .thenApply(HttpResponse::body)
                    .exceptionally(_ -> "not listening")
                    .join();
            return Stream.of(phrases).allMatch(health::contains);
        });
    }

    private static JsonNode call(FaultyCluster cluster, int node, String method, String path, String body) {
        HttpResponse<String> response = send(cluster, node, method, path, body).join();
        assertThat(response.statusCode()).as("%s %s", response, response.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(response.body());
    }

    private static CompletableFuture<HttpResponse<String>> send(
            FaultyCluster cluster, int node, String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(cluster.httpUrl(node).resolve(path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }
}
