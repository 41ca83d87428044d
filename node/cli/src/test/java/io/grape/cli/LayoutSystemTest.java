package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grape.cli.progress.LayoutPreview;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.LayoutChange;
import io.grape.client.admin.ClusterStatus;
import io.grape.cluster.recovery.ClusterRecovery;
import io.grape.model.Point;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.node.DataDirectory;
import io.grape.node.EmbeddedGrape;
import io.grape.node.GrapeNode;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import io.grape.shards.health.ClusterHealth;
import io.grape.shards.replicas.Layout;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Full copies, and the commands that partition a cluster and reverse that, with in-process nodes. */
@Tag("extended")
class LayoutSystemTest {
    private static final int BATCH = 100;

    @TempDir
    private Path directory;

    private final List<String> endpoints =
            Stream.generate(() -> "localhost:" + TestPorts.free()).limit(4).toList();
    private final Map<Integer, GrapeNode> running = new TreeMap<>();
    private final Map<String, String> settings = new HashMap<>(Map.of(
            "GRAPE_CLUSTER_SHARDS", "16",
            "GRAPE_THREADING", "shared",
            "GRAPE_SYNC_POLICY", "none",
            "GRAPE_JOURNAL_SEGMENT_MIB", "16",
            "GRAPE_RAFT_ELECTION_TIMEOUT_MS", "1000"));
    private int written;

    @AfterEach
    void closeAll() {
        running.values().forEach(GrapeNode::close);
    }

    @Test
    void fourthNodeServesAFullCopyUntilTheClusterIsPartitionedAndAgainAfterwards() {
        // The command must move the shards even so.
        settings.put("GRAPE_REBALANCE_AUTOMATIC", "false");
        try (GrapeClient client = startCluster(4)) {
            CollectionClient points = client.collection("points");
            awaitFullCopies(client, 4);
            assertThat(run(ExitCode.OK, "node list")).contains("replicas on 0, 1, 2, 3 (non-voter)");
            assertThat(run(ExitCode.OK, "status")).contains("0 1 2 (3)", "every write of up to 8 MiB is atomic");

            assertThat(run(ExitCode.OK, "cluster partition --dry-run"))
                    .contains("1 -> 4", "1.33 times as much", "2.0 times as many rows", "only writes to one point");
            assertThat(client.admin().status().layout()).isEqualTo(Layout.FULL_COPIES);

            assertThat(run(ExitCode.OK, "cluster partition")).contains("The cluster is partitioned");
            assertThat(client.admin().placement().groups())
                    .allMatch(group -> group.shards() == 4 && group.replicas().size() == 3);
            write(points);
            assertThat(points.count().points()).isEqualTo(written);

            assertThat(run(ExitCode.OK, "cluster unpartition")).contains("4 -> 1", "The cluster keeps full copies");
            awaitFullCopies(client, 4);
        }

        // The non-voter also holds the empty groups that were merged.
        IntStream.range(0, 4).forEach(this::stop);
        Path recovered = directory.resolve("recovered");
        ClusterRecovery.recover(directory.resolve("3"), DataDirectory.origin(directory.resolve("3")), recovered, 0);
        try (EmbeddedGrape alone = EmbeddedGrape.start(NodeConfigFile.single(recovered, TestPorts.free(), settings))) {
            assertThat(alone.client().collection("points").count().points()).isEqualTo(written);
        }
    }

    @Test
    void clientKnowsTheNewOwnersWhenAChangeIsComplete() {
        try (GrapeClient client = startCluster(2)) {
            LayoutChange partition = client.admin().partition();
            partition.start();
            Wait.until("the partition", () -> partition.poll() == 0);
            assertThat(client.shards().table().shardCountOf(2)).isEqualTo(8);

            LayoutChange reverse = client.admin().unpartition();
            reverse.start();
            Wait.until("the reverse", () -> reverse.poll() == 0);
            assertThat(client.shards().table().groups())
                    .anyMatch(group -> client.shards().table().shardCountOf(group.groupId()) == 16);
            assertThat(run(ExitCode.OK, "cluster unpartition")).doesNotContain("moved");
        }
    }

    @Test
    void changeNoticesItsReversalAndNeedsEveryNode() {
        try (GrapeClient client = startCluster(3)) {
            LayoutChange partition = client.admin().partition();
            assertThat(LayoutPreview.lines(partition.preview()))
                    .last()
                    .asString()
                    .startsWith("Warning:");
            partition.start();
            client.admin().unpartition().start();
            assertThatThrownBy(partition::poll).hasMessageContaining("reversed");

            stop(2);
            assertThat(run(ExitCode.CONFIGURATION, "cluster partition --dry-run"))
                    .contains("node 2 does not respond");
        }
    }

    @Test
    void nonVoterSurvivesRestartsAndALostDiskAndReplacesARemovedVoter() {
        try (GrapeClient client = startCluster(4)) {
            awaitFullCopies(client, 4);
            IntStream.range(0, 4).forEach(this::stop);
            IntStream.range(0, 4).forEach(this::launch);
            awaitFullCopies(client, 4);

            stop(3);
            write(client.collection("points"));
            assertThat(run(ExitCode.UNAVAILABLE, "status")).startsWith("yellow");
            IoUtil.delete(directory.resolve("3").toFile(), false);
            launch(3);
            awaitFullCopies(client, 4);

            assertThat(run(ExitCode.OK, "node remove 1"))
                    .contains("was removed")
                    .doesNotContain("Warning");
            stop(1);
            awaitFullCopies(client, 3);
        }
    }

    @Test
    void healthAdvisesPartitioningAndTheReverseIsRefusedWithoutRoom() {
        settings.put("GRAPE_CLUSTER_REPLICAS", "1");
        settings.put("GRAPE_LIMITS_IN_FLIGHT_MIB", "1");
        settings.put("GRAPE_LIMITS_NODE_BUDGET_MIB", "64");
        try (GrapeClient client = startCluster(2)) {
            assertThat(client.admin().status().advice()).isEmpty();
            CollectionClient wide = client.createCollection("wide", 4096, Metric.DOT);
            int id = 0;
            while (client.admin().status().advice().isEmpty()) {
                id = writeWide(wide, id);
            }
            assertThat(run(ExitCode.OK, "status"))
                    .startsWith("green")
                    .contains("Advice: node", "of 64.0 MiB of disk", "grape cluster partition");

            run(ExitCode.OK, "cluster partition");
            Wait.until(
                    "the advice to end", () -> client.admin().status().advice().isEmpty());
            while (catchThrowable(client.admin().unpartition()::checkCapacity) == null) {
                id = writeWide(wide, id);
            }
            assertThat(run(ExitCode.CONFIGURATION, "cluster unpartition"))
                    .contains("cannot give every node a full copy", "but has 64.0 MiB");
            assertThat(client.admin().status().layout()).isEqualTo(Layout.PARTITIONED);
        }
    }

    private static int writeWide(CollectionClient wide, int firstId) {
        wide.upsert(IntStream.range(firstId, firstId + 32)
                .mapToObj(id -> Point.of(id, new float[4096]))
                .toList());
        return firstId + 32;
    }

    @Test
    void settingPartitionsAutomaticallyUntilTheOperatorReversesThat() {
        settings.put("GRAPE_CLUSTER_REPLICAS", "1");
        settings.put("GRAPE_CLUSTER_AUTO_PARTITION", "true");
        try (GrapeClient client = startCluster(2)) {
            Wait.until("a second group", () -> client.groupIds().size() == 2);
            assertThat(run(ExitCode.OK, "cluster unpartition")).contains("The cluster keeps full copies");
            assertThat(client.admin().placement().layout()).isEqualTo(Layout.FULL_COPIES);
        }
    }

    private GrapeClient startCluster(int nodes) {
        launch(0);
        GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                .endpoint(endpoints.getFirst())
                .requestTimeout(Duration.ofSeconds(60))
                .build());
        write(client.createCollection("points", 1, Metric.EUCLIDEAN));
        for (int node = 1; node < nodes; node++) {
            client.admin().addNode(node, endpoints.get(node));
            launch(node);
            Wait.until("node " + node, () -> client.admin().placement().isSettled());
        }
        return client;
    }

    /** Also checks that batches are atomic, and that every node answers linearizable searches itself. */
    private void awaitFullCopies(GrapeClient client, int nodes) {
        Wait.until(nodes + " full copies", () -> {
            ClusterStatus status = client.admin().status();
            return status.health() == ClusterHealth.GREEN
                    && status.groups().size() == 2
                    && status.groups().getLast().members().size() == nodes
                    && status.groups().getLast().voters().size() == 3;
        });
        CollectionClient points = client.collection("points");
        write(points.atomic());
        running.forEach((nodeId, node) -> Wait.until("node " + nodeId + " to serve searches", () -> {
            double before = rowsRead(node);
            assertThat(points.query(QueryRequest.nearest((float) written).limit(1))
                            .hits()
                            .getFirst()
                            .id()
                            .number())
                    .isEqualTo(written - 1);
            return rowsRead(node) > before;
        }));
        assertThat(points.count().points()).isEqualTo(written);
    }

    private static double rowsRead(GrapeNode node) {
        return node.statusPages()
                .get("/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith("grape_rows_read_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private void write(CollectionClient points) {
        points.upsert(IntStream.range(written, written + BATCH)
                .mapToObj(id -> Point.of(id, new float[] {id}))
                .toList());
        written += BATCH;
    }

    private void launch(int node) {
        String self = node == 0 ? "" : ", {id: %s, endpoint: '%s', joining: true}".formatted(node, endpoints.get(node));
        String yaml = "node: {id: %s}%ncluster: {members: [{id: 0, endpoint: '%s'}%s]}%ndata: {directory: '%s'}%n"
                .formatted(node, endpoints.getFirst(), self, directory.resolve(Integer.toString(node)));
        try {
            running.put(
                    node,
                    GrapeNode.launch(
                            NodeConfigFile.load(Files.writeString(directory.resolve(node + ".yaml"), yaml), settings)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void stop(int node) {
        running.remove(node).close();
    }

    private String run(int exitCode, String command) {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        String[] words = (command + " --timeout 60 -e " + endpoints.getFirst()).split(" ");
        assertThat(GrapeCli.run(writer, writer, words)).as("%s", out).isEqualTo(exitCode);
        return out.toString();
    }
}
