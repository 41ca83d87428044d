package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.WriteStream;
import io.grape.cli.demo.cluster.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operators alert on ERROR, so routine operation must log none. */
@Tag("extended")
class QuietLogSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    @Tag("slow")
    void startClientsRollingRestartAndStopLogNoError(@TempDir Path directory) throws Exception {
        try (CrashTestCluster cluster = CrashTestCluster.start(directory, "quiet", TIMEOUT, TIMEOUT, "")) {
            LocalCluster nodes = cluster.processes();
            try (WriteStream stream = cluster.startWrites(100)) {
                visitEveryNode(nodes);
                for (int nodeId : nodes.nodeIds()) {
                    nodes.stop(nodeId, TIMEOUT);
                    cluster.awaitMoreWrites(stream, 50);
                    nodes.start(nodeId);
                    cluster.await(
                            "the restart",
                            () -> cluster.monitor().status(nodeId).isPresent());
                    visitEveryNode(nodes);
                }
                cluster.verifyAllNodes(stream.stop());
            }
            for (int nodeId : nodes.nodeIds()) {
                nodes.stop(nodeId, TIMEOUT);
                assertThat(Files.readAllLines(nodes.log(nodeId)))
                        .isNotEmpty()
                        .filteredOn(line -> line.contains("ERROR"))
                        .isEmpty();
            }
        }
    }

    private static void visitEveryNode(LocalCluster nodes) throws Exception {
        nodes.awaitGateways(TIMEOUT);
        for (int nodeId : nodes.nodeIds()) {
            PrintWriter out = new PrintWriter(new StringWriter());
            assertThat(GrapeCli.run(out, out, "collection", "list", "-e", nodes.endpoint(nodeId)))
                    .isZero();
            try (HttpClient http = HttpClient.newHttpClient()) {
                URI uri = URI.create(nodes.httpUrl(nodeId) + "/collections/quiet");
                http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding());
            }
        }
    }
}
