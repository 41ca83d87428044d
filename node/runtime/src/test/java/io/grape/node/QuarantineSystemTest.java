package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.WriteResult;
import io.grape.cluster.monitor.BalanceSettings;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.node.config.HttpSettings;
import io.grape.node.config.OperationSettings;
import io.grape.node.config.PlacementSettings;
import io.grape.node.config.SecuritySettings;
import io.grape.node.config.ThreadSettings;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Overwrites four bytes in each of 29 vectors in the files of a running node. */
@Tag("extended")
@Tag("dedicated")
class QuarantineSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long[] IDS = LongStream.range(0, 29 * 4).toArray();
    private static final int GROUP = 1;

    @TempDir
    private Path directory;

    @Test
    void clientsContinueOnIntactReplicasAndRepairWaitsForHealthyMajority() throws IOException {
        try (TestNodes nodes = start(3, 1, 0);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo points =
                    client.createCollection("points", 4, Metric.EUCLIDEAN).info();
            WriteResult written = load(client, points);
            int damaged = IntStream.rangeClosed(1, 3)
                    .filter(id -> status(client, id).isLeader())
                    .findFirst()
                    .orElseThrow();
            int intact = damaged % 3 + 1;
            Wait.until(
                    "a checkpoint",
                    () -> TestNodes.checkpointCounters(nodes.node(damaged), GROUP)
                                    .get(CheckpointCounter.LAST_INDEX)
                            >= written.positions().getFirst().index());
            int absent = intact % 3 + 1;
            nodes.stop(absent);
            String file = corrupt(nodes.directoryOf(damaged));

            // Reads rotate among the replicas, so one is not certain to reach the damaged leader.
            for (int i = 0; i < 3; i++) {
                assertIntact(client.collection(points)
                        .retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)));
            }
            // A client with one endpoint prefers that node for reads that need no leader.
            try (GrapeClient nearby = GrapeClient.connect(ClientConfig.builder()
                    .endpoint(nodes.node(damaged).config().endpoint())
                    .requestTimeout(TIMEOUT)
                    .build())) {
                assertIntact(nearby.collection(points)
                        .withConsistency(Consistency.atLeast(written.positions()))
                        .retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)));
                assertIntact(nearby.collection(points)
                        .withConsistency(Consistency.LOCAL)
                        .retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)));
            }
            load(client, points);

            assertThat(status(client, damaged).corruption()).contains(file);
            assertThat(status(client, damaged).isLeader()).isFalse();
            assertThat(page(nodes, damaged, "/cluster/health")).contains(file).doesNotContain("\"green\"");
            assertThat(page(nodes, damaged, "/readyz")).contains("unavailable");
            Wait.until(
                    "the report",
                    () -> page(nodes, intact, "/cluster/health").contains("on node " + damaged + " is quarantined"));
            assertThat(page(nodes, intact, "/cluster/health")).contains("\"yellow\"");
            assertThat(page(nodes, intact, "/readyz")).contains("\"ok\"");

            assertThat(client.shards().table().groups())
                    .allMatch(group -> group.members().contains(damaged));
            long term = status(client, damaged).term();
            nodes.start(absent);
            awaitRepair(nodes, damaged);
            assertThat(status(client, damaged).term()).isGreaterThanOrEqualTo(term);
            assertIntact(client.collection(points)
                    .onNode(damaged)
                    .withConsistency(Consistency.atLeast(written.positions()))
                    .retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)));
            Wait.until(
                    "green",
                    () -> IntStream.rangeClosed(1, 3)
                            .allMatch(id -> page(nodes, id, "/cluster/health").contains("green")));
        }
    }

    @Test
    void onlyReplicaReturnsErrorThatNamesTheFile() throws IOException {
        try (TestNodes nodes = start(1, 1, 0);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo points =
                    client.createCollection("points", 4, Metric.EUCLIDEAN).info();
            load(client, points);
            String file = corrupt(nodes.directoryOf(1));

            for (ThrowingCallable request : List.<ThrowingCallable>of(
                    () -> client.collection(points)
                            .retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)),
                    () -> client.collection(points)
                            .withConsistency(Consistency.LOCAL)
                            .query(QueryRequest.nearest(vector(1)).limit(1)))) {
                assertThatThrownBy(request)
                        .isInstanceOfSatisfying(
                                GrapeException.class,
                                error -> assertThat(error.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                        .hasMessageContaining(file);
            }
            assertThat(page(nodes, 1, "/livez")).contains("\"ok\"");
        }
    }

    @Test
    @Tag("slow")
    void scrubFindsCorruptionThatNoClientReads() throws IOException {
        try (TestNodes nodes = start(1, 1, 8);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            long index = load(
                            client,
                            client.createCollection("points", 4, Metric.EUCLIDEAN)
                                    .info())
                    .positions()
                    .getFirst()
                    .index();
            Wait.until(
                    "a checkpoint",
                    () -> TestNodes.checkpointCounters(nodes.node(1), GROUP).get(CheckpointCounter.LAST_INDEX)
                            >= index);
            corrupt(nodes.directoryOf(1));
            Wait.until("the scrub", () -> page(nodes, 1, "/cluster/health").contains("has damaged points"));
        }
    }

    @Test
    @Tag("slow")
    void migrationContinuesFromAnIntactReplica() throws IOException {
        try (TestNodes nodes = start(3, 2, 0);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo points =
                    client.createCollection("points", 4, Metric.EUCLIDEAN).info();
            long index = Consistency.atLeast(load(client, points).positions()).minPosition(GROUP);
            // The destination's leader copies from its own replica of the source.
            int damaged = client.node(1).statusAsync(2).join().leaderNodeId();
            int intact = damaged % 3 + 1;
            Wait.until(
                    "a checkpoint",
                    () -> TestNodes.checkpointCounters(nodes.node(damaged), GROUP)
                                    .get(CheckpointCounter.LAST_INDEX)
                            >= index);
            corrupt(nodes.directoryOf(damaged));

            client.shards().move(0, 2);
            client.shards().move(1, 2);

            Wait.until("the migration", () -> status(client, intact).points() == 0);
            assertIntact(
                    client.collection(points).retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)));
            awaitRepair(nodes, damaged);
        }
    }

    @Test
    @Tag("slow")
    void twoCorruptReplicasOfFiveAreRebuiltOneAtATime() throws IOException {
        try (TestNodes nodes = start(5, 1, 8);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo points =
                    client.createCollection("points", 4, Metric.EUCLIDEAN).info();
            long index = load(client, points).position().index();
            for (int damaged : List.of(1, 2)) {
                Wait.until(
                        "a checkpoint",
                        () -> TestNodes.checkpointCounters(nodes.node(damaged), GROUP)
                                        .get(CheckpointCounter.LAST_INDEX)
                                >= index);
                corrupt(nodes.directoryOf(damaged));
            }
            Wait.until("both repairs", () -> {
                assertThat(client.shards().table().groups())
                        .allMatch(group -> group.members().size() >= 4);
                return isRepaired(nodes, 1) && isRepaired(nodes, 2);
            });
            assertIntact(client.collection(points)
                    .onNode(1)
                    .retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)));
            assertIntact(client.collection(points)
                    .onNode(2)
                    .retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)));
        }
    }

    @Test
    @Tag("slow")
    void replicaThatCannotBeRepairedDoesNotRetainTheJournal() throws IOException {
        try (TestNodes nodes = start(2, 2, 0);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo points =
                    client.createCollection("points", 4, Metric.EUCLIDEAN).info();
            long index = Consistency.atLeast(load(client, points).positions()).minPosition(GROUP);
            Wait.until(
                    "a checkpoint",
                    () -> TestNodes.checkpointCounters(nodes.node(2), GROUP).get(CheckpointCounter.LAST_INDEX)
                            >= index);
            corrupt(nodes.directoryOf(2));
            assertThatThrownBy(() -> client.collection(points)
                            .onNode(2)
                            .retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL)))
                    .hasMessageContaining("quarantined");
            load(client, points);
            load(client, points);

            ShardTable table = client.shards().table();
            long id = LongStream.of(IDS)
                    .filter(any -> table.groupOf(table.shardOf(points.id(), 0, any)) != GROUP)
                    .findFirst()
                    .orElseThrow();
            byte[] payload = ("{\"text\":\"" + "x".repeat(1 << 20) + "\"}").getBytes(StandardCharsets.UTF_8);
            for (int i = 0; i < 64; i++) {
                client.bulk().upsert(points, new PointBatch(4).add(id, vector(id), payload));
            }
            Wait.until(
                    "a recycled segment",
                    () -> page(nodes, 2, "/metrics")
                            .lines()
                            .anyMatch(line -> line.matches("grape_journal_recycled_segments_total\\S* [1-9].*")));
            assertThat(status(client, 2).isQuarantined()).isTrue();
        }
    }

    private static void awaitRepair(TestNodes nodes, int nodeId) {
        Wait.until("the repair", () -> isRepaired(nodes, nodeId));
    }

    private static boolean isRepaired(TestNodes nodes, int nodeId) {
        return page(nodes, nodeId, "/metrics").contains("grape_replica_repairs_total 1")
                && page(nodes, nodeId, "/readyz").contains("\"ok\"");
    }

    private TestNodes start(int count, int groups, int scrubMibPerSecond) {
        var operation = new OperationSettings(
                HttpSettings.disabled(),
                SecuritySettings.none(),
                BalanceSettings.defaults(),
                new ThreadSettings(ThreadSettings.embedded().mode(), 0, 2),
                scrubMibPerSecond,
                0,
                List.of());
        TestNodes nodes = new TestNodes(
                directory,
                TestSettings.checkpoints(1_000, 1, 0, 256),
                count,
                TestSettings.groups(2, groups, new PlacementSettings(count, 0, "", 1, false)),
                operation);
        nodes.startAll();
        return nodes;
    }

    private static float[] vector(long id) {
        return new float[] {id + 0.123f, 1234.5f, -id - 0.456f, 7};
    }

    private static WriteResult load(GrapeClient client, CollectionInfo points) {
        PointBatch batch = new PointBatch(4);
        LongStream.of(IDS).forEach(id -> batch.add(id, vector(id)));
        return client.bulk().upsert(points, batch);
    }

    private static void assertIntact(List<Hit> result) {
        assertThat(result)
                .hasSize(IDS.length)
                .allSatisfy(point ->
                        assertThat(point.vector()).isEqualTo(vector(point.id().number())));
    }

    private static NodeStatus status(GrapeClient client, int nodeId) {
        return client.node(nodeId).statusAsync(GROUP).join();
    }

    /** Finds the vectors by their contents, damages every fourth, and returns the name of their file. */
    private static String corrupt(Path node) throws IOException {
        try (Stream<Path> files = Files.walk(node.resolve("collections").resolve(Integer.toString(GROUP)))) {
            for (Path file : files.filter(path -> path.getFileName().toString().startsWith("segment-"))
                    .toList()) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    ByteBuffer bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size())
                            .order(ByteOrder.LITTLE_ENDIAN);
                    int found = 0;
                    for (int offset = 0;
                            offset + Float.BYTES <= bytes.limit() && found < IDS.length;
                            offset += Float.BYTES) {
                        if (bytes.getFloat(offset) == vector(0)[1] && found++ % 4 == 0) {
                            channel.write(ByteBuffer.allocate(Float.BYTES), offset);
                        }
                    }
                    if (found > 0) {
                        return file.getFileName().toString();
                    }
                }
            }
        }
        throw new AssertionError("no file under " + node + " holds the vectors");
    }

    private static String page(TestNodes nodes, int nodeId, String path) {
        return nodes.node(nodeId).statusPages().get(path, "").body();
    }
}
