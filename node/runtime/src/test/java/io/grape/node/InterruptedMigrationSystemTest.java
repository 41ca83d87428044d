package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.NodeClient;
import io.grape.client.PlainMessages;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.cluster.monitor.BalanceSettings;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.model.Payloads;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.node.config.HttpSettings;
import io.grape.node.config.OperationSettings;
import io.grape.node.config.SecuritySettings;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardTable;
import io.grape.shards.planner.PlannerLimits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Interrupts a throttled migration on three nodes with a snapshot installation and a restart of the cluster. */
@Tag("slow")
class InterruptedMigrationSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int POINTS = 72;
    private static final byte[] PAYLOAD =
            ("{\"text\":\"" + "x".repeat(1 << 20) + "\"}").getBytes(StandardCharsets.UTF_8);

    @Test
    void hiddenRowsSurviveSnapshotInstallationAndRestart(@TempDir Path directory) {
        var throttled = TestSettings.operation(
                HttpSettings.disabled(),
                SecuritySettings.none(),
                new BalanceSettings(false, 1, 0, PlannerLimits.DEFAULT));
        try (var nodes = new TestNodes(
                directory, TestSettings.checkpoints(16, 1, 0, 256), 3, TestSettings.groups(8, 2), throttled)) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                CollectionInfo points =
                        client.createCollection("points", 1, Metric.DOT).info();
                ShardTable table = client.shards().table();
                int destination = 3 - table.groupOf(0);
                long[] ids = firstShardIds(table, points, 0, POINTS);
                for (long id : ids) {
                    client.bulk().upsert(points, new PointBatch(1).add(id, new float[] {id}, PAYLOAD));
                }
                nodes.stop(3);
                client.shards().move(0, destination);
                for (int nodeId : List.of(1, 2)) {
                    Wait.until(
                            "imported rows",
                            () -> client.node(nodeId)
                                            .statusAsync(destination)
                                            .join()
                                            .appliedIndex()
                                    > 64);
                }
                // A plain delete marks even absent points as changed, so the source spills its changes to disk.
                client.collection(points).delete(ids[0]);
                PlainMessages.delete(client, points, firstShardIds(table, points, 1 << 20, 5_000), null);
                nodes.start(3);
                Wait.until(
                        "a snapshot",
                        () -> TestNodes.checkpointCounters(nodes.node(3), destination)
                                        .get(CheckpointCounter.INSTALLED)
                                > 0);
                assertThat(spillStores(nodes, 3, destination)).isEmpty();
                assertThat(client.collection(points).count().points()).isEqualTo(POINTS - 1);
                Wait.until(
                        "spilled changes",
                        () -> !spillStores(nodes, 3, table.groupOf(0)).isEmpty());

                client.collection(points).delete(ids[3]);
                List.of(1, 2, 3).forEach(nodes::stop);
                nodes.setOperation(OperationSettings.embedded());
                nodes.startAll();
                Wait.until("the cutover", () -> client.shards().table().groupOf(0) == destination);
                long index = client.collection(points).delete(ids[1]).position().index();
                for (int nodeId : List.of(1, 2, 3)) {
                    NodeClient node = client.node(nodeId);
                    Wait.until(
                            "the last write",
                            () -> node.statusAsync(destination).join().appliedIndex() >= index);
                    assertThat(node.statusAsync(destination).join().points()).isEqualTo(POINTS - 3);
                    assertThat(client.collection(points)
                                    .onNode(nodeId)
                                    .retrieve(RetrieveRequest.of(ids[2]).withVectors(VectorSelector.ALL))
                                    .getFirst()
                                    .payload())
                            .isEqualTo(Payloads.parse(PAYLOAD));
                    awaitNoSpillStores(nodes, nodeId);
                }
            }
        }
    }

    private static List<String> spillStores(TestNodes nodes, int nodeId, int groupId) {
        return List.of(nodes.directoryOf(nodeId)
                .resolve("collections/" + groupId)
                .toFile()
                .list((parent, name) -> name.startsWith("-")));
    }

    private static void awaitNoSpillStores(TestNodes nodes, int nodeId) {
        for (int groupId : List.of(1, 2)) {
            Wait.until(
                    "the removal of the staged files",
                    () -> spillStores(nodes, nodeId, groupId).isEmpty());
        }
    }

    private static long[] firstShardIds(ShardTable table, CollectionInfo points, long from, int count) {
        return LongStream.iterate(from, id -> id + 1)
                .filter(id -> table.shardOf(points.id(), 0, id) == 0)
                .limit(count)
                .toArray();
    }
}
