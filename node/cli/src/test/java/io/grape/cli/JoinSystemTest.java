package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.schema.Metric;
import io.grape.node.GrapeNode;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import io.grape.transport.tls.DevelopmentCa;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Grows and shrinks clusters with the command lines that an operator uses. */
@Tag("extended")
class JoinSystemTest {
    private static final int POINTS = 6000;

    @TempDir
    private Path directory;

    private final Map<String, GrapeNode> running = new ConcurrentHashMap<>();

    @AfterEach
    void closeAll() {
        running.values().forEach(GrapeNode::close);
    }

    @Test
    @Tag("slow")
    void singleNodeGrowsToThreeAndIsReplacedAtItsAddress() throws IOException {
        String seed = startFirst("shards: 16, groups: per-node, replace-after-s: 77", "");
        try (GrapeClient client = connect(seed)) {
            CollectionInfo points = load(client);
            String second = "--join " + seed + " --data @b --port " + TestPorts.free();
            var concurrent = CompletableFuture.runAsync(() -> serve("b", second));
            NodeConfig third = serve("c", "--join " + seed + " --data @c");
            concurrent.join();
            assertThat(third.groups())
                    .isEqualTo(running.get("a").config().groups().withInitialGroups(1));
            assertThat(awaitBalanced(client, 3)).containsExactly(POINTS, POINTS, POINTS);

            String lostDisk = "--join " + third.endpoint() + " --data @empty --port "
                    + stop("a").port();
            assertThat(serve("a", lostDisk).nodeId()).isZero();
            awaitReady("a");

            assertThat(awaitBalanced(client, 3)).containsExactly(POINTS, POINTS, POINTS);

            assertThat(run(ExitCode.OK, "node remove 0 -e " + seed))
                    .contains("drops from 3 to 2", "Node 0 was removed");
            int port = stop("a").port();
            NodeConfig before = stop("b");
            assertThat(serve("b", second)).as("restarted without its seed").isEqualTo(before);
            assertThat(serve("d", "--join " + third.endpoint() + " --data @d --port " + port)
                            .nodeId())
                    .isEqualTo(3);
            assertThat(awaitBalanced(client, 3)).containsExactly(POINTS, POINTS, POINTS);
            assertAllPresent(client, points, POINTS);
        }
    }

    @Test
    void automaticClusterKeepsOneGroupUntilItsFourthNode() throws IOException {
        String seed = startFirst("shards: 16, auto-partition: true", "");
        try (GrapeClient client = connect(seed)) {
            CollectionInfo points = load(client);
            joinInZones(seed, "b", "c");
            Wait.until("three replicas", () -> {
                ReplicaPlacement placement = client.admin().placement();
                return placement.isSettled() && !placement.groupsOf(2).isEmpty();
            });
            assertThat(client.admin().status().atomicity()).startsWith("1 data group: every write");

            joinInZones(seed, "d");
            assertEvenShares(client, 4, POINTS);
            assertThat(client.admin().status().atomicity()).startsWith("4 data groups");
            assertAllPresent(client, points, POINTS);
        }
    }

    @Test
    @Tag("slow")
    void founderWithEmptyDiskRejoinsWithoutNamingAPeer() throws IOException {
        String seed = startFirst("shards: 16, groups: per-node", "");
        try (GrapeClient client = connect(seed)) {
            CollectionInfo points = load(client);
            serve("b", "--join " + seed + " --data @b --port " + TestPorts.free());
            serve("c", "--join " + seed + " --data @c --port " + TestPorts.free());
            awaitBalanced(client, 3);

            Files.move(stop("a").dataDirectory(), directory.resolve("lost"));
            serve("a", "--config @a.yaml");

            awaitReady("a");
            assertThat(awaitBalanced(client, 3)).containsExactly(POINTS, POINTS, POINTS);
            stop("b");
            write(client, points, POINTS, 100);
            assertAllPresent(client, points, POINTS + 100);
        }
    }

    @Test
    void securedClusterRegistersOnlyNodesThatCanStart() throws IOException {
        Files.writeString(
                directory.resolve("key"),
                run(ExitCode.OK, "keys add ops --role admin --file @keys")
                        .lines()
                        .findFirst()
                        .orElseThrow());
        DevelopmentCa.issue(directory, "node", List.of("localhost"));
        String security = "security: {keys-file: keys}\ntls: {certificate: node.pem, key: node.key, ca: ca.pem}";
        String seed = startFirst("shards: 2, groups: per-node", security);
        String admin = " -e " + seed + " --api-key-file @key --tls-ca @ca.pem";
        String join = "--join " + seed + " --api-key-file @key ";
        Files.writeString(directory.resolve("b.yaml"), security);
        Files.writeString(directory.resolve("id.yaml"), "node: {id: 7}\n" + security);
        assertThatThrownBy(() -> serve("b", "--join " + seed + " --config @b.yaml"))
                .isInstanceOfSatisfying(
                        GrapeException.class, ex -> assertThat(ex.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED));
        Map.of(
                        "--data @b",
                        "security.keys-file",
                        "--data @a",
                        "was not started with --join",
                        "--config @id.yaml",
                        "node.id: 7 cannot be used",
                        "--config @b.yaml --port " + MemberConfig.portOf(seed),
                        "cannot listen on")
                .forEach((options, message) ->
                        assertThatThrownBy(() -> serve("b", join + options)).hasMessageContaining(message));
        assertThat(run(ExitCode.CONFIGURATION, "node remove 0" + admin)).contains("is the last node");

        assertThat(serve("b", join + "--config @b.yaml --port " + TestPorts.free())
                        .nodeId())
                .isOne();
        Wait.until("the new node to follow", () -> running.get("b").leaderNodeId() >= 0);
        assertThatThrownBy(() -> serve("b", join + "--config @b.yaml --port 9"))
                .hasMessageContaining("the node has joined at");
    }

    @Test
    @Tag("slow")
    void threeNodesGrowToSixAndShrinkToFourUnderLoad() throws IOException {
        // Cutovers pause for clients, so six busy nodes on two cores move only about three shards per second.
        String founder =
                "data: {directory: '0'}\ncluster: {shards: 128, groups: per-node, members: [{id: 0, endpoint: 'localhost:%d'}]}\n"
                        .formatted(TestPorts.free());
        Path founderFile = Files.writeString(directory.resolve("0.yaml"), founder + "node: {zone: a}");
        String seed = serve("0", "--config @0.yaml").endpoint();
        try (GrapeClient client = connect(seed)) {
            joinInZones(seed, "a", "b");
            awaitBalanced(client, 3);
            CollectionInfo points = load(client);
            int written = writeDuring(client, points, POINTS, () -> {
                joinInZones(seed, "b", "c", "c");
                awaitBalanced(client, 6);
            });
            assertEvenShares(client, 6, written);
            assertThat(run(ExitCode.OK, "rebalance status -e " + seed))
                    .as("leaders of groups that the seed does not host")
                    .doesNotContain(" -1", "none");
            assertThat(client.admin().placement().groups())
                    .allSatisfy(group -> assertThat(group.replicas())
                            .extracting(replica -> replica.nodeId() / 2)
                            .containsExactly(0, 1, 2));

            // Unequal zones cannot hold equal shares, so the nodes restart without them.
            Files.writeString(founderFile, founder);
            for (String name : List.copyOf(running.keySet())) {
                int port = stop(name).port();
                serve(name, name.equals("0") ? "--config @0.yaml" : "--data @" + name + " --port " + port);
                awaitBalanced(client, 6);
            }
            for (String name : List.of("4", "1")) {
                written = writeDuring(client, points, written, () -> {
                    assertThat(run(ExitCode.OK, "node remove " + name + " --timeout 60 -e " + seed))
                            .contains("was removed")
                            .doesNotContain("Warning");
                    stop(name);
                });
                assertEvenShares(client, running.size(), written);
            }
            assertAllPresent(client, points, written);
        }
    }

    private void awaitReady(String name) {
        Wait.until(
                "the repair of node " + name,
                () -> running.get(name).statusPages().get("/readyz", "").status() == 200);
    }

    private void joinInZones(String seed, String... zones) {
        for (String zone : zones) {
            String name = Integer.toString(running.size());
            serve(name, "--join " + seed + " --data @" + name + " --zone " + zone + " --port " + TestPorts.free());
        }
    }

    private static void assertEvenShares(GrapeClient client, int nodes, int points) {
        long[] perNode = awaitBalanced(client, nodes);
        System.out.println("Points per node: " + Arrays.toString(perNode) + " of " + points);
        assertThat(Arrays.stream(perNode).sum()).isEqualTo(3L * points);
        assertThat(Arrays.stream(perNode))
                .allSatisfy(count -> assertThat(count).isCloseTo(3L * points / nodes, Percentage.withPercentage(10)));
    }

    /** Writes and searches new points from {@code firstId} while an action runs, and returns the next unused id. */
    private static int writeDuring(GrapeClient client, CollectionInfo points, int firstId, Runnable action) {
        var done = CompletableFuture.runAsync(action);
        int id = firstId;
        for (; !done.isDone(); id += 10) {
            write(client, points, id, 10);
            assertThat(client.collection(points)
                            .query(QueryRequest.nearest(id).limit(1))
                            .hits())
                    .hasSize(1);
        }
        done.join();
        return id;
    }

    private static CollectionInfo load(GrapeClient client) {
        CollectionInfo points =
                client.createCollection("points", 1, Metric.EUCLIDEAN).info();
        write(client, points, 0, POINTS);
        return points;
    }

    private static void write(GrapeClient client, CollectionInfo points, int firstId, int count) {
        PointBatch batch = new PointBatch(1);
        IntStream.range(firstId, firstId + count).forEach(id -> batch.add(id, new float[] {id}));
        client.bulk().upsert(points, batch);
    }

    private static void assertAllPresent(GrapeClient client, CollectionInfo points, int count) {
        assertThat(client.collection(points)
                        .retrieve(RetrieveRequest.of(LongStream.range(0, count).toArray())))
                .hasSize(count);
    }

    /** Waits until the cluster has rebalanced itself, and returns the number of points that each node holds. */
    private static long[] awaitBalanced(GrapeClient client, int nodes) {
        Wait.until(
                "balance on " + nodes + " nodes",
                () -> isBalanced(client.admin().placement(), nodes)
                        && !client.shards().rebalance().isRunning());
        ReplicaPlacement placement = client.admin().placement();
        return placement.nodes().stream()
                .mapToLong(node -> owners(placement, node)
                        .mapToLong(group -> pointsOf(client, node.nodeId(), group))
                        .sum())
                .toArray();
    }

    private static long pointsOf(GrapeClient client, int nodeId, ReplicaPlacement.Group group) {
        IntFunction<NodeStatus> status =
                node -> client.node(node).statusAsync(group.groupId()).join();
        long committed = group.replicas().stream()
                .mapToLong(replica -> status.apply(replica.nodeId()).commitIndex())
                .max()
                .orElseThrow();
        Wait.until("node " + nodeId + " to catch up", () -> status.apply(nodeId).appliedIndex() >= committed);
        return status.apply(nodeId).points();
    }

    private static boolean isBalanced(ReplicaPlacement placement, int nodes) {
        var shards = placement.groups().stream()
                .filter(group -> group.phase() != ReplicaPlacement.Phase.PARKED)
                .mapToInt(ReplicaPlacement.Group::shards)
                .summaryStatistics();
        return placement.isSettled()
                && placement.nodes().size() == nodes
                && shards.getCount() >= nodes
                && shards.getMin() >= 0.8 * shards.getMax()
                && placement.nodes().stream()
                        .allMatch(node -> owners(placement, node).count() == 3 * shards.getCount() / nodes);
    }

    private static Stream<ReplicaPlacement.Group> owners(ReplicaPlacement placement, ReplicaPlacement.Node node) {
        return placement.groupsOf(node.nodeId()).stream().filter(group -> group.shards() > 0);
    }

    private String startFirst(String clusterKeys, String sections) throws IOException {
        Files.writeString(
                directory.resolve("a.yaml"),
                "data: {directory: a}\ncluster: {members: [{id: 0, endpoint: 'localhost:%d'}], %s}\n%s"
                        .formatted(TestPorts.free(), clusterKeys, sections));
        return serve("a", "--config @a.yaml").endpoint();
    }

    private NodeConfig serve(String name, String options) {
        NodeConfig config = CommandLine.populateCommand(new ServeCommand(), arguments(options))
                .configure();
        running.put(name, GrapeNode.launch(config));
        return config;
    }

    private NodeConfig stop(String name) {
        try (GrapeNode node = running.remove(name)) {
            return node.config();
        }
    }

    private String run(int exitCode, String line) {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        assertThat(GrapeCli.run(writer, writer, arguments(line)))
                .as(out::toString)
                .isEqualTo(exitCode);
        return out.toString();
    }

    /** Splits a command line, in which {@code @} stands for the test's directory. */
    private String[] arguments(String line) {
        return line.replace("@", directory + "/").split(" ");
    }

    private static GrapeClient connect(String endpoint) {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoint(endpoint)
                .requestTimeout(Duration.ofSeconds(30))
                .build());
    }
}
