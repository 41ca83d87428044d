package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.server.TestPorts;
import io.grape.shards.health.ClusterHealth;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbooks for diagnosis on node 0 of three processes, with a wrong key, a dead node and corrupt data. */
@Tag("slow")
@Timeout(900)
class TroubleshootingRunbookTest {
    private static final int POINTS = 100;
    private static final int SEGMENT_HEADER_BYTES = 64;

    @TempDir
    private Path directory;

    private final List<Integer> ports =
            Stream.generate(TestPorts::free).distinct().limit(3).toList();

    @Test
    void runbooksRevealEachFault() throws IOException {
        Shell.run(localize("grape keys add operator --role admin --file keys.yaml > key"));
        try (var shell = new Shell(directory)) {
            for (int node = 0; node < ports.size(); node++) {
                start(shell, node);
            }
            try (GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                    .endpoint(endpoint(0))
                    .credentials(ClientOptions.credentials(directory.resolve("key")))
                    .connectTimeout(Shell.TIMEOUT)
                    .requestTimeout(RecoveryFixture.TIMEOUT)
                    .build())) {
                RecoveryFixture.createPoints(client, POINTS);
                awaitPage(shell, "/readyz", "all shards are ready");
                shell.await("green", () -> client.admin().status().health() == ClusterHealth.GREEN);
                diagnoseClientsAndElections();
                diagnoseDeadNodeAndCorruption(shell);

                start(shell, 2);
                awaitPage(shell, "/metrics", "grape_replica_repairs_total 1");
                awaitPage(shell, "/readyz", "all shards are ready");
                assertThat(RecoveryFixture.countPoints(client)).isEqualTo(POINTS);
            }
        }
    }

    private void diagnoseClientsAndElections() throws IOException {
        try (var clients = new Runbook("troubleshooting.md", "## A client cannot connect");
                var keys = new Runbook("troubleshooting.md", "## Authentication fails");
                var requests = new Runbook("troubleshooting.md", "## Requests fail or are slow");
                var elections = new Runbook("troubleshooting.md", "## Elections are frequent or slow")) {
            Shell.run("curl -s --noproxy '*' -H 'api-key: wrong' " + endpoint(0) + "/collections");
            assertThat(clients.runNext(this::localize)).contains("grape_sessions ", "grape_replies_dropped_total");
            assertThat(requests.runNext(this::localize)).contains("route=\"GET /collections\",status=\"401\"");
            assertThat(elections.runNext(this::localize)).contains("sync_seconds_bucket", "leader_changes_total");
            assertThat(keys.runNext(this::localize)).contains("GET /collections");
            assertThat(keys.runNext(this::localize)).contains("operator");
        }
    }

    private void diagnoseDeadNodeAndCorruption(Shell shell) throws IOException {
        try (var down = new Runbook("troubleshooting.md", "## A node is down or a group has no leader");
                var health = new Runbook("troubleshooting.md", "## Health is not green");
                var corrupt = new Runbook("troubleshooting.md", "## Data is corrupt");
                var blocked = new Runbook("troubleshooting.md", "### Repair is blocked")) {
            shell.kill(2);
            assertThat(runFailing(down, ExitCode.UNAVAILABLE)).contains("2 of 3 nodes up");
            awaitPage(shell, "/cluster/health", "node 2 does not respond");
            assertThat(health.runNext(this::localize)).contains("node 2");
            // Only what a checkpoint covers is verified.
            shell.await(
                    "a checkpoint",
                    () -> Shell.run(localize("grape checkpoint verify /var/lib/grape || true"))
                            .contains(POINTS + " points"));
            String file = corruptFirstVector();
            awaitPage(shell, "/metrics", "grape_groups_quarantined 1");
            assertThat(down.runNext(this::localize)).contains("unavailable");
            corrupt.runNext(this::localize);
            corrupt.runNext(this::localize);
            assertThat(runFailing(corrupt, ExitCode.CHECK_FAILED)).contains(file);
            // The first section includes the second.
            for (Runbook section : List.of(corrupt, blocked)) {
                assertThat(section.runNext(this::localize)).contains("is quarantined", file);
            }
        }
    }

    private String corruptFirstVector() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("0/collections/1"))) {
            Path segment =
                    files.filter(file -> file.endsWith("segment-0-0")).findAny().orElseThrow();
            try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.seek(SEGMENT_HEADER_BYTES);
                file.write(1);
            }
            return segment.getFileName().toString();
        }
    }

    private String runFailing(Runbook runbook, int exitCode) {
        return runbook.runNext(command -> localize(command) + "; [ $? = " + exitCode + " ]");
    }

    private void awaitPage(Shell shell, String path, String text) {
        shell.await(
                path + " to contain " + text,
                () -> Shell.run(localize("sleep 0.2; curl -s localhost:6333" + path + " || [ $? != 127 ]"))
                        .contains(text));
    }

    private String localize(String command) {
        return "cd " + directory + "; "
                + command.replace("/var/lib/grape", "0")
                        .replace("grape.log", "0.log")
                        .replace("localhost:6333", "--noproxy '*' -H \"api-key: $(cat key)\" " + endpoint(0))
                        .replace("grape status", "grape status --api-key-file key -e " + endpoint(0))
                        .replace("grape ", Shell.grape() + " ");
    }

    private void start(Shell shell, int node) throws IOException {
        Files.writeString(
                directory.resolve(node + ".yaml"), """
                node: {id: %d}
                data: {directory: '%<d'}
                cluster: {shards: 8, groups: 1, members: [{id: 0, endpoint: '%s'}, {id: 1, endpoint: '%s'}, {id: 2, endpoint: '%s'}]}
                checkpoint: {interval-s: 1}
                security: {keys-file: keys.yaml}
                """.formatted(node, endpoint(0), endpoint(1), endpoint(2)));
        shell.start(node, localize("exec grape serve --config " + node + ".yaml"), Map.of());
    }

    private String endpoint(int node) {
        return "localhost:" + ports.get(node);
    }
}
