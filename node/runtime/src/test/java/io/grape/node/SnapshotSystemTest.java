package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.QueryResult;
import io.grape.client.collection.WriteResult;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.engine.index.StoreIndex;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.platform.Counters;
import io.grape.platform.testing.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three in-process nodes and stops one while the others compact their logs beyond its last entry. */
@Tag("extended")
@Tag("dedicated")
class SnapshotSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int ENTRIES = 6_000;
    private static final int DIMENSION = 32;
    private static final int IN_FLIGHT = 64;

    @TempDir
    private Path directory;

    private TestNodes nodes;

    @BeforeEach
    void setUp() {
        nodes = new TestNodes(directory, TestSettings.checkpoints(1_000, 300, 200, 256));
    }

    @AfterEach
    void stopAll() {
        nodes.close();
    }

    @Test
    @DisplayName("stoppedFollowerCatchesUpFromSnapshot (N=3, 6,000 entries, logs compacted)")
    void stoppedFollowerCatchesUpFromSnapshot() {
        nodes.startAll();
        try (GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo collection = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN)
                    .info();
            write(client, collection, 0, 100);
            int leader = TestNodes.awaitStableLeader(client, 1);
            int follower = leader % 3 + 1;
            nodes.stop(follower);
            write(client, collection, 100, ENTRIES);
            nodes.start(follower);
            Counters<CheckpointCounter> counters = TestNodes.checkpointCounters(nodes.node(follower), 1);
            Wait.until("a snapshot at node " + follower, () -> counters.get(CheckpointCounter.INSTALLED) > 0);
            write(client, collection, ENTRIES, ENTRIES + 50);
            for (int id = 0; id < ENTRIES + 50; id += 37) {
                int pointId = id;
                Wait.until(
                        "point " + id + " at node " + follower, () -> hasPoint(client, collection, follower, pointId));
            }
        }
    }

    @Test
    @Tag("slow")
    void snapshotCarriesGraphAndPayloadIndex() {
        nodes.setIndex(TestSettings.index(true, 256, 2));
        nodes.startAll();
        try (GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo collection = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN)
                    .info();
            CollectionClient points = client.collection(collection);
            points.createIndex("year", IndexType.INTEGER);
            nodes.stop(3);
            // The indexes must exist before the first checkpoint, at which the leader may already copy them.
            write(client, collection, 0, 900);
            for (int node : List.of(1, 2)) {
                Wait.until(
                        "the indexes",
                        () -> client.node(node).listCollections().stream()
                                .anyMatch(info -> info.points() == 900
                                        && info.unindexedVectors() + info.unindexedPayloads() == 0));
            }
            write(client, collection, 900, 1_300);
            for (int node : List.of(1, 2)) {
                Wait.until(
                        "a checkpoint",
                        () -> TestNodes.checkpointCounters(nodes.node(node), 1).get(CheckpointCounter.LAST_INDEX)
                                > 500);
            }

            // This node would not start a graph of its own.
            nodes.setIndex(TestSettings.index(true, Integer.MAX_VALUE, 1));
            nodes.start(3);
            Wait.until(
                    "a snapshot",
                    () -> TestNodes.checkpointCounters(nodes.node(3), 1).get(CheckpointCounter.INSTALLED) > 0);
            Wait.until(
                    "the last point",
                    () -> !client.node(3).listCollections().isEmpty() && hasPoint(client, collection, 3, 1_299));
            QueryResult result = client.collection(collection)
                    .onNode(3)
                    .query(QueryRequest.nearest(new float[DIMENSION]).limit(3));
            assertThat(result.exact()).isFalse();
            assertThat(result.hits()).extracting(hit -> hit.id().number()).containsExactly(0L, 1L, 2L);
            for (int node : List.of(1, 2)) {
                Wait.until(
                        "the copies to be deleted",
                        () -> Files.notExists(nodes.directoryOf(node).resolve("checkpoints/1/exported-indexes")));
            }
            StoreIndex index = payloadIndex(3, collection);
            Wait.until("the payload index", () -> index.exists() && index.pendingRows() == 0);
            assertThat(index.rowsRead()).as("rows that node 3 indexed itself").isLessThanOrEqualTo(1_300 - 900);
        }
    }

    private StoreIndex payloadIndex(int node, CollectionInfo collection) {
        return nodes.node(node)
                .replicas()
                .get(1)
                .hosted()
                .data()
                .catalog()
                .live(collection.id())
                .store()
                .payloadIndex();
    }

    private static boolean hasPoint(GrapeClient client, CollectionInfo collection, int nodeId, int id) {
        List<Hit> result = client.collection(collection)
                .onNode(nodeId)
                .retrieve(RetrieveRequest.of(id).withVectors(VectorSelector.ALL));
        return !result.isEmpty() && result.getFirst().vector()[0] == id;
    }

    private static void write(GrapeClient client, CollectionInfo collection, int from, int to) {
        List<CompletableFuture<WriteResult>> pending = new ArrayList<>();
        for (int id = from; id < to; id++) {
            float[] vector = new float[DIMENSION];
            vector[0] = id;
            pending.add(client.bulk().upsertAsync(collection, new PointBatch(DIMENSION).add(id, vector)));
            if (pending.size() == IN_FLIGHT || id == to - 1) {
                pending.forEach(CompletableFuture::join);
                pending.clear();
            }
        }
    }
}
