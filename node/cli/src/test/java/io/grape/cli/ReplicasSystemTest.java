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
import io.grape.cluster.monitor.BalanceSettings;
import io.grape.codecs.GrapeException;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.node.GrapeNode;
import io.grape.node.TestNode;
import io.grape.node.TestSettings;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import io.grape.shards.planner.PlannerLimits;
import io.grape.store.testing.TestPayloads;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests replica placement under write load while nodes join, drain, leave and fail. */
@Tag("extended")
class ReplicasSystemTest {
    private static final int POINTS = 300;

    @TempDir
    private Path directory;

    private final List<MemberConfig> members = new ArrayList<>();
    private final Map<Integer, GrapeNode> running = new TreeMap<>();
    private GroupSettings groups = new GroupSettings(
            1024, GroupSettings.ONE_PER_NODE, 1, new PlacementSettings(PlacementSettings.EVERY_NODE, 0, "", 1, false));

    @AfterEach
    void closeAll() {
        running.values().forEach(GrapeNode::close);
    }

    private void launch(int nodeId) {
        NodeConfig defaults = TestNode.config(directory.resolve("n" + nodeId), 9);
        MemberConfig self = members.get(nodeId);
        List<MemberConfig> configuredMembers = new ArrayList<>(
                members.stream().filter(member -> !member.joining()).toList());
        if (self.joining()) {
            configuredMembers.add(self);
        }
        running.put(
                nodeId,
                GrapeNode.launch(new NodeConfig(
                        nodeId,
                        configuredMembers,
                        defaults.dataDirectory(),
                        defaults.syncPolicy(),
                        defaults.timing(),
                        defaults.journal(),
                        defaults.aeron(),
                        defaults.limits(),
                        groups,
                        defaults.index(),
                        TestSettings.operation(
                                defaults.operation().http(),
                                defaults.operation().security(),
                                new BalanceSettings(false, 64, 0, PlannerLimits.DEFAULT)))));
    }

    private void stop(int nodeId) {
        GrapeNode node = running.remove(nodeId);
        if (node != null) {
            node.close();
        }
    }

    private void add(int nodeId) {
        run("node", "add", Integer.toString(nodeId), members.get(nodeId).endpoint());
        launch(nodeId);
    }

    private String run(String... arguments) {
        return run(ExitCode.OK, arguments);
    }

    private String run(int expected, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--endpoints");
        all.add(members.getFirst().endpoint());
        all.add("--timeout");
        all.add("60");
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        assertThat(GrapeCli.run(writer, writer, all.toArray(String[]::new)))
                .as(out.toString())
                .isEqualTo(expected);
        return out.toString();
    }

    private GrapeClient connect() {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoints(running.keySet().stream()
                        .map(node -> members.get(node).endpoint())
                        .toList())
                .requestTimeout(Duration.ofSeconds(60))
                .build());
    }

    private static void await(GrapeClient client, String description, Predicate<ReplicaPlacement> condition) {
        Wait.until(description, () -> {
            try {
                return condition.test(client.admin().placement());
            } catch (GrapeException ex) {
                return false;
            }
        });
    }

    private static boolean isServingWith(ReplicaPlacement placement, int groups, int nodes) {
        return placement.isSettled()
                && placement.groups().stream()
                                .filter(group -> group.phase() == ReplicaPlacement.Phase.SERVING
                                        && group.replicas().size() == nodes)
                                .count()
                        == groups;
    }

    @Test
    @Tag("slow")
    void scalesFromOneToFiveNodesAndBackUnderWriteLoad() throws InterruptedException {
        for (int node = 0; node < 5; node++) {
            members.add(new MemberConfig(node, "localhost:" + TestPorts.free(), node > 0));
        }
        launch(0);
        long[] acknowledged = new long[POINTS];
        AtomicBoolean stop = new AtomicBoolean();
        try (GrapeClient client = connect()) {
            CollectionInfo points =
                    client.createCollection("points", 1, Metric.EUCLIDEAN).info();
            Thread writer = new Thread(() -> write(points, acknowledged, stop));
            writer.start();
            try {
                add(1);
                add(2);
                await(client, "three groups on three nodes", placement -> isServingWith(placement, 3, 3));
                add(3);
                add(4);
                await(client, "five groups on five nodes", placement -> isServingWith(placement, 5, 5));
                String listing = run("node", "list");
                assertThat(listing)
                        .contains("group 0 (metadata): replicas on 0, 1, 2, 3, 4")
                        .doesNotContainPattern("group 0: .* points")
                        .contains("group 5 (home node 4): serving, 0 shards, replicas on 0, 1, 2, 3, 4");
                assertThatThrownBy(() -> client.admin().removeNode(4)).hasMessageContaining("grape node drain 4");
                // The node's home group owns no shards, so it may be parked before the first poll and not be counted.
                assertThat(run("node", "drain", "4"))
                        .containsPattern("\\] ([45]) of \\1 moved")
                        .contains("Node 4 is drained. Run 'grape node remove 4'");
                run("node", "remove", "4");
                Wait.until("node 4 to be removed", () -> !client.memberIds().contains(4));
                stop(4);
                stop(3);
                assertThat(run("node", "replace", "3", "2")).contains("Replaced node 3 with node 2");
                await(client, "three nodes", placement -> placement.nodes().size() == 3 && placement.isSettled());
            } finally {
                stop.set(true);
                writer.join();
            }
            verifyWrites(client, points, acknowledged);
        }
        restart();
        try (GrapeClient client = connect()) {
            verifyWrites(client, client.fixedCollection("points").info(), acknowledged);
        }
    }

    private void restart() {
        List<Integer> nodes = List.copyOf(running.keySet());
        nodes.forEach(this::stop);
        nodes.forEach(this::launch);
    }

    @Test
    void movesReplicaManuallyAndReplacesFailedNode() throws InterruptedException {
        groups = TestSettings.groups(16, 2, new PlacementSettings(3, 0, "", 1, false));
        for (int node = 0; node < 5; node++) {
            members.add(new MemberConfig(node, "localhost:" + TestPorts.free(), node > 2));
        }
        for (int node = 0; node < 3; node++) {
            launch(node);
        }
        long[] acknowledged = new long[POINTS];
        AtomicBoolean stop = new AtomicBoolean();
        try (GrapeClient client = connect()) {
            CollectionInfo points =
                    client.createCollection("points", 1, Metric.EUCLIDEAN).info();
            Thread writer = new Thread(() -> write(points, acknowledged, stop));
            writer.start();
            try {
                add(3);
                await(
                        client,
                        "replicas on node 3",
                        placement ->
                                placement.isSettled() && !placement.groupsOf(3).isEmpty());
                moveReplicaManually(client);
                stop(2);
                add(4);
                assertThat(run("node", "replace", "2", "4")).contains("Replaced node 2 with node 4");
                ReplicaPlacement finalPlacement = client.admin().placement();
                assertThat(finalPlacement.groups())
                        .allMatch(group -> group.replicas().size() == 3);
                assertThat(finalPlacement.groupsOf(2)).isEmpty();
                assertThat(run(ExitCode.CONFIGURATION, "node", "drain", "9"))
                        .contains("node 9 is not a cluster member");
                assertThat(run(ExitCode.CONFIGURATION, "node", "move-replica", "7", "0", "1"))
                        .contains("data group 7 does not exist");
                run("node", "drain", "4", "--no-wait");
                run("node", "drain", "4", "--cancel");
            } finally {
                stop.set(true);
                writer.join();
            }
            verifyWrites(client, points, acknowledged);
        }
    }

    @Test
    void removedReplicaIsDeletedAndCanBeAddedBackAfterRestart() throws IOException {
        groups = TestSettings.groups(16, 2, new PlacementSettings(3, 0, "", 1, false));
        for (int node = 0; node < 4; node++) {
            members.add(new MemberConfig(node, "localhost:" + TestPorts.free(), node > 2));
        }
        for (int node = 0; node < 3; node++) {
            launch(node);
        }
        long[] acknowledged = new long[POINTS];
        try (GrapeClient client = connect()) {
            CollectionInfo points =
                    client.createCollection("points", 1, Metric.EUCLIDEAN).info();
            writeOnce(client, points, acknowledged);
            add(3);
            await(
                    client,
                    "replicas on node 3",
                    placement -> placement.isSettled() && !placement.groupsOf(3).isEmpty());
            ReplicaPlacement.Group group = client.admin().placement().groups().getFirst();
            int sourceNode = group.replicas().getLast().nodeId();
            int targetNode = List.of(0, 1, 2, 3).stream()
                    .filter(node -> !group.includesNode(node))
                    .findFirst()
                    .orElseThrow();
            move(group, sourceNode, targetNode);
            Path replicaDirectory =
                    directory.resolve("n" + sourceNode).resolve("collections").resolve("" + group.groupId());
            Wait.until("the deletion", () -> !Files.exists(replicaDirectory));
            stop(sourceNode);
            launch(sourceNode);
            assertThat(replicaDirectory).doesNotExist();
            await(client, "placement to settle after the restart", ReplicaPlacement::isSettled);
            move(group, targetNode, sourceNode);
            verifyWrites(client, points, acknowledged);
            assertThat(files(replicaDirectory)).isNotEmpty();
            int other = group.replicas().getFirst().nodeId();
            Wait.until(
                    "the same state on both nodes",
                    () -> status(client, sourceNode, group).appliedIndex()
                                    == status(client, other, group).appliedIndex()
                            && status(client, sourceNode, group).stateHash()
                                    == status(client, other, group).stateHash());
        }
    }

    private static NodeStatus status(GrapeClient client, int nodeId, ReplicaPlacement.Group group) {
        return client.node(nodeId).statusAsync(group.groupId()).join();
    }

    private void move(ReplicaPlacement.Group group, int from, int to) {
        run("node", "move-replica", Integer.toString(group.groupId()), Integer.toString(from), Integer.toString(to));
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static void writeOnce(GrapeClient client, CollectionInfo points, long[] acknowledged) {
        PointBatch batch = new PointBatch(1);
        for (int id = 0; id < POINTS; id++) {
            batch.add(id, new float[] {id}, TestPayloads.of(1));
            acknowledged[id] = 1;
        }
        upsert(client, points, batch);
    }

    /** Moves a replica to the one node that does not host its group, then moves it back. */
    private void moveReplicaManually(GrapeClient client) {
        ReplicaPlacement.Group group = client.admin().placement().groups().getFirst();
        int to = List.of(0, 1, 2, 3).stream()
                .filter(node -> !group.includesNode(node))
                .findFirst()
                .orElseThrow();
        int from = group.replicas().getFirst().nodeId();
        String groupId = Integer.toString(group.groupId());
        String output = run("node", "move-replica", groupId, Integer.toString(from), Integer.toString(to));
        assertThat(output).contains("Moved replica of group " + groupId + " from node " + from + " to node " + to);
        ReplicaPlacement.Group moved = client.admin().placement().groups().getFirst();
        assertThat(moved.isPinned()).isTrue();
        assertThat(moved.includesNode(to)).isTrue();
        assertThat(moved.includesNode(from)).isFalse();
        run("node", "move-replica", groupId, Integer.toString(to), Integer.toString(from));
    }

    /** Repeatedly overwrites every point, using the round number as the payload. */
    private void write(CollectionInfo points, long[] acknowledged, AtomicBoolean stop) {
        try (GrapeClient client = connect()) {
            for (long round = 1; !stop.get() || round == 1; round++) {
                for (int from = 0; from < POINTS; from += 20) {
                    PointBatch batch = new PointBatch(1);
                    for (int id = from; id < from + 20; id++) {
                        batch.add(id, new float[] {id}, TestPayloads.of(round));
                    }
                    upsert(client, points, batch);
                    for (int id = from; id < from + 20; id++) {
                        acknowledged[id] = round;
                    }
                }
            }
        }
    }

    /** Retries a batch that is rejected during an ownership change. The upsert is idempotent. */
    private static void upsert(GrapeClient client, CollectionInfo points, PointBatch batch) {
        Wait.until("a batch", () -> {
            try {
                client.bulk().upsert(points, batch);
                return true;
            } catch (GrapeException rejection) {
                return false;
            }
        });
    }

    private static void verifyWrites(GrapeClient client, CollectionInfo points, long[] acknowledged) {
        long[] ids = LongStream.range(0, POINTS).toArray();
        List<Hit> result =
                client.collection(points).retrieve(RetrieveRequest.of(ids).withVectors(VectorSelector.ALL));
        for (int id = 0; id < POINTS; id++) {
            assertThat(result.get(id).id()).isEqualTo(PointId.of(id));
            assertThat(result.get(id).payload()).as("point %d", id).isEqualTo(TestPayloads.tree(acknowledged[id]));
        }
    }
}
