package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.cluster.MemberConfig;
import io.grape.cluster.monitor.BalanceSettings;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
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
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests shard migration under write load as groups are created and retired with their home nodes. Uses in-process
 * nodes.
 */
@Tag("slow")
class RetiringGroupsSystemTest {
    private static final int POINTS = 200;
    private static final int SHARDS = 16;

    @TempDir
    private Path directory;

    private final List<MemberConfig> members = new ArrayList<>();
    private final Map<Integer, GrapeNode> running = new TreeMap<>();
    private PlacementSettings placement = new PlacementSettings(PlacementSettings.EVERY_NODE, 0, "", 1, false);

    @AfterEach
    void closeAll() {
        running.values().forEach(GrapeNode::close);
    }

    private void launch(int nodeId) {
        NodeConfig defaults = TestNode.config(directory.resolve("n" + nodeId), 9);
        MemberConfig self = members.get(nodeId);
        List<MemberConfig> configuredMembers = new ArrayList<>(List.of(members.getFirst()));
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
                        new GroupSettings(SHARDS, GroupSettings.ONE_PER_NODE, 1, placement),
                        defaults.index(),
                        TestSettings.operation(
                                defaults.operation().http(),
                                defaults.operation().security(),
                                new BalanceSettings(false, 64, 0, PlannerLimits.DEFAULT)))));
    }

    private void add(int nodeId) {
        run("node", "add", Integer.toString(nodeId), members.get(nodeId).endpoint());
        launch(nodeId);
    }

    private String run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--endpoints", members.getFirst().endpoint(), "--timeout", "60"));
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        assertThat(GrapeCli.run(writer, writer, all.toArray(String[]::new)))
                .as(out.toString())
                .isEqualTo(ExitCode.OK);
        return out.toString();
    }

    private GrapeClient connect() {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoint(members.getFirst().endpoint())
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

    private static boolean isBalanced(ReplicaPlacement placement, int groups) {
        return placement.groups().size() == groups
                && placement.groups().stream().allMatch(group -> group.shards() >= SHARDS / groups);
    }

    private static boolean allServing(ReplicaPlacement placement, int groups) {
        return placement.isSettled()
                && placement.groups().size() == groups
                && placement.groups().stream().allMatch(group -> group.phase() == ReplicaPlacement.Phase.SERVING);
    }

    @Test
    void shardsMigrateToNewGroupAndOffRetiringGroupUnderWriteLoad() throws InterruptedException {
        for (int node = 0; node < 3; node++) {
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
                await(client, "three serving groups", current -> allServing(current, 3));
                run("rebalance", "run");
                await(client, "shards for the new groups", current -> isBalanced(current, 3));
                assertThatThrownBy(() -> client.admin().removeNode(2))
                        .isInstanceOfSatisfying(
                                GrapeException.class,
                                rejection -> assertThat(rejection.code()).isEqualTo(ErrorCode.NODE_NOT_EMPTY));
                assertThat(run("node", "drain", "2")).contains("Node 2 is drained");
                ReplicaPlacement.Group retired =
                        client.admin().placement().groups().getLast();
                assertThat(retired.phase()).isEqualTo(ReplicaPlacement.Phase.PARKED);
                assertThat(retired.shards()).isZero();
                run("node", "remove", "2");
            } finally {
                stop.set(true);
                writer.join();
            }
            running.remove(2).close();
            verifyWrites(client, points, acknowledged);
        }
    }

    /**
     * With one replica per group, the groups share no node, so migration state and rows must cross the network
     * between leaders.
     */
    @Test
    void shardsMigrateBetweenDisjointGroupsUnderWriteLoad() throws InterruptedException {
        placement = new PlacementSettings(1, 0, "", 1, false);
        for (int node = 0; node < 2; node++) {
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
                await(client, "two serving groups", current -> allServing(current, 2));
                assertThat(client.admin().placement().groupsOf(1)).hasSize(1);
                run("rebalance", "run");
                await(client, "shards for the new group", current -> isBalanced(current, 2));
                verifyWritesSoFar(client, points, acknowledged);
                run("node", "drain", "1");
                assertThat(client.admin().placement().groups().getLast().shards())
                        .isZero();
                run("node", "remove", "1");
            } finally {
                stop.set(true);
                writer.join();
            }
            verifyWrites(client, points, acknowledged);
        }
    }

    /** Asserts, while writes continue, that each point is at least as recent as its last acknowledged write. */
    private static void verifyWritesSoFar(GrapeClient client, CollectionInfo points, long[] acknowledged) {
        long[] before = acknowledged.clone();
        long[] ids = LongStream.range(0, POINTS).toArray();
        Map<PointId, Hit> stored = client.collection(points).retrieve(RetrieveRequest.of(ids)).stream()
                .collect(Collectors.toMap(Hit::id, hit -> hit));
        for (int id = 0; id < POINTS; id++) {
            if (before[id] > 0) {
                long round = TestPayloads.number(stored.get(PointId.of(id)).payload());
                assertThat(round).as("point %d", id).isGreaterThanOrEqualTo(before[id]);
            }
        }
    }

    /** Repeatedly overwrites every point, using the round number as the payload. */
    private void write(CollectionInfo points, long[] acknowledged, AtomicBoolean stop) {
        try (GrapeClient client = connect()) {
            for (long round = 1; !stop.get() || round == 1; round++) {
                byte[] payload = TestPayloads.of(round);
                for (int from = 0; from < POINTS; from += 20) {
                    PointBatch batch = new PointBatch(1);
                    for (int id = from; id < from + 20; id++) {
                        batch.add(id, new float[] {id}, payload);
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
