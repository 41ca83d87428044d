package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.server.TestPorts;
import io.grape.shards.health.ClusterHealth;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbooks that add, replace and remove nodes, with one process per node. */
@Tag("slow")
@Timeout(900)
class MembershipRunbookTest {
    @TempDir
    private Path directory;

    private final List<Integer> ports =
            Stream.generate(TestPorts::free).distinct().limit(5).toList();
    private int points = 100;

    @Test
    void nodesAreAddedReplacedAndRemoved() throws IOException {
        try (var add = new Runbook("scale.md", "## Add a node");
                var replace = new Runbook("operations.md", "## Replace a node");
                var remove = new Runbook("scale.md", "## Remove a node");
                var shell = new Shell(directory)) {
            shell.start(
                    0,
                    serve("grape serve", 0),
                    Map.of("GRAPE_CLUSTER_SHARDS", "16", "GRAPE_CLUSTER_GROUPS", "per-node"));
            try (GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                    .endpoint(endpoint(0))
                    .connectTimeout(Shell.TIMEOUT)
                    .requestTimeout(Duration.ofSeconds(30))
                    .build())) {
                RecoveryFixture.createPoints(client, points);
                String join = add.next();
                shell.start(1, serve(join, 1), Map.of());
                awaitMembers(shell, client, 0, 1);
                shell.start(2, serve(join, 2), Map.of());
                awaitMembers(shell, client, 0, 1, 2);

                shell.kill(0);
                IoUtil.delete(directory.resolve("0").toFile(), false);
                shell.start(0, serve(replace.next(), 0), Map.of());
                awaitMembers(shell, client, 0, 1, 2);

                String options = " --timeout 60 -e " + endpoint(1);
                shell.kill(2);
                shell.start(3, serve(join, 3), Map.of());
                shell.await(
                        "node 3 to join",
                        () -> client.admin().placement().nodes().size() == 4);
                assertThat(replace.runNext(command -> command + options)).contains("Replaced node 2");
                awaitMembers(shell, client, 0, 1, 3);

                shell.start(4, serve(join, 4), Map.of());
                awaitMembers(shell, client, 0, 1, 3, 4);
                assertThat(remove.runNext(command -> command + options)).contains("Node 4 was removed");
                shell.kill(4);
                awaitMembers(shell, client, 0, 1, 3);
            }
        }
    }

    @Test
    void clusterIsPartitionedAndMergedAgain() throws IOException {
        try (var partition = new Runbook("scale.md", "## Partition a cluster");
                var shell = new Shell(directory)) {
            shell.start(0, serve("grape serve", 0), Map.of("GRAPE_CLUSTER_SHARDS", "2"));
            try (GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                    .endpoint(endpoint(0))
                    .connectTimeout(Shell.TIMEOUT)
                    .requestTimeout(Duration.ofSeconds(30))
                    .build())) {
                RecoveryFixture.createPoints(client, points);
                shell.start(1, serve("grape serve --join 10.0.0.1:9410", 1), Map.of());
                awaitMembers(shell, client, 0, 1);
                for (String result : List.of("Nothing was changed", "is partitioned", "keeps full copies")) {
                    assertThat(partition.runNext(command -> command.split("#", -1)[0].strip() + " -e " + endpoint(0)))
                            .contains(result);
                    awaitMembers(shell, client, 0, 1);
                }
            }
        }
    }

    /** Waits until exactly these nodes host healthy replicas, then checks that no point is lost and writes more. */
    private void awaitMembers(Shell shell, GrapeClient client, Integer... nodeIds) {
        List<Integer> expected = List.of(nodeIds);
        shell.await("green health on nodes " + expected, () -> {
            var placement = client.admin().placement();
            return placement.isSettled()
                    && placement.nodes().size() == expected.size()
                    && expected.stream().noneMatch(id -> placement.groupsOf(id).isEmpty())
                    && client.admin().status().health() == ClusterHealth.GREEN;
        });
        assertThat(RecoveryFixture.countPoints(client)).isEqualTo(points);
        RecoveryFixture.upsertPoints(client, ++points);
    }

    private String serve(String command, int node) {
        return "exec "
                + command.replace("10.0.0.1:9410", endpoint(0))
                        .replace("10.0.0.2:9410", endpoint(1))
                        .replace("grape", Shell.grape())
                + " --data " + directory.resolve(Integer.toString(node)) + " --port " + ports.get(node);
    }

    private String endpoint(int node) {
        return "localhost:" + ports.get(node);
    }
}
