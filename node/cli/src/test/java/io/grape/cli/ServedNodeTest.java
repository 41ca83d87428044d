package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.gateway.core.GatewaySettings;
import io.grape.model.schema.Metric;
import io.grape.node.NodeEnvironment;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.TestPorts;
import io.grape.server.security.KeyFile;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServedNodeTest {
    @TempDir
    private Path directory;

    private List<Integer> ports(int port, Map<String, String> variables) {
        GatewaySettings settings = ServedNode.settings(NodeConfigFile.single(directory, port, variables));
        return List.of(settings.httpPort(), settings.grpcPort());
    }

    @Test
    void onlyTheDefaultNodeTakesQdrantsPorts() throws IOException {
        int free = TestPorts.free();
        assertThat(ports(NodeConfig.DEFAULT_PORT, Map.of())).containsExactly(6333, 6334);
        assertThat(ports(free, Map.of("GRAPE_HTTP_GRPC_PORT", "7"))).containsExactly(free, 7);
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ports(occupied.getLocalPort(), Map.of())).containsExactly(0, 0);
        }
    }

    @Test
    void servesRestAndMetrics() throws IOException {
        try (ServedNode served = ServedNode.launch(
                NodeConfigFile.single(directory, TestPorts.free(), Map.of()), BootstrapPolicy.ALL_MEMBERS)) {
            String url = served.awaitGateway().orElseThrow().httpUrl();
            assertThat(contentOf(URI.create(url + "/collections").toURL())).contains("\"collections\":[]");
            assertThat(contentOf(URI.create(url + "/metrics").toURL())).contains("grape_ready");
        }
    }

    @Test
    void portConflictIsReportedAndLeaksNoThreads() throws Exception {
        Path keys = directory.resolve("keys.yaml");
        KeyFile.write(keys, List.of(), null);
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NodeConfig config = NodeConfigFile.single(
                    directory.resolve("data"),
                    TestPorts.free(),
                    Map.of(
                            "GRAPE_HTTP_PORT",
                            "" + occupied.getLocalPort(),
                            "GRAPE_SECURITY_KEYS_FILE",
                            keys.toString()));
            try (ServedNode served = ServedNode.launch(config, BootstrapPolicy.ALL_MEMBERS)) {
                assertThat(served.authenticate("")).isNull();
                assertThatThrownBy(served::awaitGateway)
                        .isInstanceOf(GrapeException.class)
                        .hasMessageContaining("--http-port");
            }
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread) && thread.getName().matches("grape-(keys|http).*")) {
                assertThat(thread.join(Duration.ofSeconds(30)))
                        .as(thread.getName())
                        .isTrue();
            }
        }
    }

    @Test
    @Tag("extended")
    void gatewayAndEmbeddedClientWorkAfterTheNodesClockJumps() throws IOException {
        AtomicLong suspendedNs = new AtomicLong();
        NodeEnvironment real = NodeEnvironment.DEFAULT;
        var environment =
                new NodeEnvironment(real.linkFaults(), real.files(), () -> System.nanoTime() + suspendedNs.get());
        NodeConfig config = NodeConfigFile.single(directory, TestPorts.free(), Map.of());
        try (ServedNode served = ServedNode.launch(config, BootstrapPolicy.ALL_MEMBERS, environment);
                GrapeClient client = GrapeClient.connect(served.clientConfig().build())) {
            URI collections = URI.create(served.awaitGateway().orElseThrow().httpUrl() + "/collections");
            client.createCollection("before", 2, Metric.DOT);
            assertThat(contentOf(collections.toURL())).contains("before");

            suspendedNs.set(Duration.ofHours(8).toNanos());

            client.createCollection("after", 2, Metric.DOT);
            assertThat(contentOf(collections.toURL())).contains("before", "after");
        }
    }

    @Test
    void loadingHoldsUpReadinessButNotTheStartupProbe() {
        int port = TestPorts.free();
        List<Integer> statuses = new ArrayList<>();
        NodeEnvironment environment = NodeEnvironment.DEFAULT.withLoadListener(() -> {
            Wait.until("the gateway", () -> status(port, "/livez") == 200);
            statuses.addAll(List.of(status(port, "/startupz"), status(port, "/readyz")));
        });
        NodeConfig config = NodeConfigFile.single(directory, port, Map.of("GRAPE_HTTP_PORT", "" + port));
        ServedNode.launch(config, BootstrapPolicy.ALL_MEMBERS, environment).close();
        assertThat(statuses).containsExactly(200, 503);
    }

    private static int status(int port, String path) {
        try {
            return ((HttpURLConnection) URI.create("http://127.0.0.1:" + port + path)
                            .toURL()
                            .openConnection())
                    .getResponseCode();
        } catch (IOException notListening) {
            return 0;
        }
    }
}
