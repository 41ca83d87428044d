package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.model.schema.Metric;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.TestPorts;
import io.grape.shards.health.ClusterHealth;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the CLI, REST and the metrics agree about a node that would reject writes. */
@Timeout(300)
@Tag("extended")
class HealthInterfacesTest {
    private final int port = TestPorts.free();
    private final StringWriter out = new StringWriter();

    @Test
    void exhaustedBudgetIsRedEverywhereBeforeAnyWriteFails(@TempDir Path directory) throws IOException {
        var settings = Map.of(
                "GRAPE_LIMITS_BUDGET_MIB",
                "64",
                "GRAPE_HTTP_ENABLED",
                "true",
                "GRAPE_HTTP_PORT",
                Integer.toString(port));
        try (ServedNode served = ServedNode.launch(
                        NodeConfigFile.single(directory, port, settings), BootstrapPolicy.ALL_MEMBERS);
                GrapeClient client =
                        GrapeClient.connect(served.node().clientConfig().build())) {
            served.awaitGateway();
            client.createCollection("points", 4, Metric.DOT);
            Wait.until("red", () -> client.admin().status().health() == ClusterHealth.RED);

            assertThat(status()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(List.of(out.toString(), get("/grape/v1/cluster"), get("/cluster/health")))
                    .allSatisfy(json -> assertThat(json).contains("\"health\":\"red\"", "limits.budget-mib (64"));
            assertThat(get("/collections/points")).contains("\"status\":\"red\"");
            assertThat(get("/metrics"))
                    .contains("grape_health{status=\"red\"} 1")
                    .containsPattern("reason=\"memory_limit\"} [1-9]");
            Wait.until("readiness, because reads and deletes still work", served::isReady);

            client.dropCollection("points");
            Wait.until("green", () -> status() == ExitCode.OK);
        }
    }

    private int status() {
        return GrapeCli.run(
                new PrintWriter(out, true), new PrintWriter(out, true), "status", "--json", "-e", "localhost:" + port);
    }

    private String get(String path) throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
