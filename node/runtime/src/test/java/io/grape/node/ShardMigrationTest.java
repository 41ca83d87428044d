package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Wait;
import io.grape.store.testing.TestPayloads;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates shards between the groups of one node during writes and searches, then verifies the data before and after
 * a restart.
 */
@Tag("slow")
class ShardMigrationTest {
    private static final int SHARDS = 8;
    private static final int POINTS = 400;

    private final TestNode testNode;

    ShardMigrationTest(@TempDir Path directory) {
        testNode = new TestNode(directory, SHARDS, 2);
    }

    @Test
    void acknowledgedWritesSurviveConcurrentMigrations() throws InterruptedException {
        long[] acknowledged = new long[POINTS];
        try (GrapeNode node = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            assertThat(node.leaderNodeId()).isZero();
            CollectionInfo points =
                    client.createCollection("points", 1, Metric.EUCLIDEAN).info();
            AtomicBoolean stop = new AtomicBoolean();
            AtomicLong writes = new AtomicLong();
            Thread writer = new Thread(() -> write(points, acknowledged, stop, writes));
            writer.start();
            Wait.until("ten writes", () -> writes.get() >= 10);
            for (int shard = 0; shard < SHARDS; shard++) {
                migrate(client, shard, 3 - client.shards().table().groupOf(shard));
                assertNoDuplicateHits(client, points);
            }
            migrate(client, 0, 3 - client.shards().table().groupOf(0));
            stop.set(true);
            writer.join();
            assertAcknowledgedWrites(client, points, acknowledged);
        }
        try (GrapeNode node = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            assertThat(node.leaderNodeId()).isZero();
            assertAcknowledgedWrites(client, client.fixedCollection("points").info(), acknowledged);
            assertThat(client.shards().table().epoch()).isEqualTo(1 + SHARDS + 1);
        }
    }

    private static void migrate(GrapeClient client, int shard, int groupId) {
        client.shards().move(shard, groupId);
        Wait.until(
                "shard " + shard + " to migrate", () -> client.shards().table().groupOf(shard) == groupId);
    }

    /** Each round overwrites every point, with the round number as the payload. */
    private void write(CollectionInfo points, long[] acknowledged, AtomicBoolean stop, AtomicLong writes) {
        try (GrapeClient client = testNode.connect()) {
            for (long round = 1; !stop.get() || round == 1; round++) {
                for (int from = 0; from < POINTS; from += 20) {
                    PointBatch batch = new PointBatch(1);
                    for (int id = from; id < from + 20; id++) {
                        batch.add(id, new float[] {id}, TestPayloads.of(round));
                    }
                    client.bulk().upsert(points, batch);
                    for (int id = from; id < from + 20; id++) {
                        acknowledged[id] = round;
                    }
                    writes.incrementAndGet();
                }
            }
        }
    }

    /** A search must return each point at most once. The client retries searches that overlap an ownership change. */
    private static void assertNoDuplicateHits(GrapeClient client, CollectionInfo points) {
        assertThat(client.collection(points)
                        .withConsistency(Consistency.LOCAL)
                        .query(QueryRequest.nearest(200).limit(POINTS))
                        .hits())
                .extracting(hit -> hit.id().number())
                .doesNotHaveDuplicates();
    }

    private static void assertAcknowledgedWrites(GrapeClient client, CollectionInfo points, long[] acknowledged) {
        long[] ids = LongStream.range(0, POINTS).toArray();
        List<Hit> result =
                client.collection(points).retrieve(RetrieveRequest.of(ids).withVectors(VectorSelector.ALL));
        for (int id = 0; id < POINTS; id++) {
            assertThat(result.get(id).id()).isEqualTo(PointId.of(id));
            assertThat(result.get(id).payload()).as("point %d", id).isEqualTo(TestPayloads.tree(acknowledged[id]));
        }
        assertThat(client.collection(points)
                        .query(QueryRequest.nearest(200).limit(POINTS))
                        .hits())
                .extracting(hit -> hit.id().number())
                .hasSize(POINTS)
                .doesNotHaveDuplicates();
    }
}
