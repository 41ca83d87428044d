package io.grape.node;

import io.grape.client.CollectionInfo;
import io.grape.client.GetResult;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.StoredPoint;
import io.grape.client.WriteResult;
import io.grape.model.schema.Metric;
import io.grape.node.config.CheckpointSettings;
import io.grape.store.checkpoint.CheckpointCounters;
import io.grape.store.testing.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three in-process nodes and stops one while the others compact their logs beyond its last entry. */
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
        nodes = new TestNodes(directory, new CheckpointSettings(1_000, 1024, 300, 200, 256));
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
            CollectionInfo collection = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
            write(client, collection, 0, 100);
            // Under load, a node may briefly have no known leader.
            Wait.until(
                    "a leader",
                    TIMEOUT,
                    () -> client.node(1).statusAsync(1).join().leaderNodeId() > 0);
            int leader = client.node(1).statusAsync(1).join().leaderNodeId();
            int follower = leader % 3 + 1;
            nodes.stop(follower);
            write(client, collection, 100, ENTRIES);
            nodes.start(follower);
            CheckpointCounters counters = nodes.node(follower).checkpointCounters(1);
            Wait.until("a snapshot at node " + follower, TIMEOUT, () -> counters.installed() > 0);
            write(client, collection, ENTRIES, ENTRIES + 50);
            for (int id = 0; id < ENTRIES + 50; id += 37) {
                int pointId = id;
                Wait.until(
                        "point " + id + " at node " + follower,
                        TIMEOUT,
                        () -> hasPoint(client, collection, follower, pointId));
            }
        }
    }

    private static boolean hasPoint(GrapeClient client, CollectionInfo collection, int nodeId, int id) {
        GetResult result = client.node(nodeId).get(collection, new long[] {id}, true);
        StoredPoint point = result.points().getFirst();
        return point.isPresent() && point.vector()[0] == id;
    }

    private static void write(GrapeClient client, CollectionInfo collection, int from, int to) {
        List<CompletableFuture<WriteResult>> pending = new ArrayList<>();
        for (int id = from; id < to; id++) {
            float[] vector = new float[DIMENSION];
            vector[0] = id;
            pending.add(client.upsertAsync(collection, new PointBatch(DIMENSION).add(id, vector)));
            if (pending.size() == IN_FLIGHT || id == to - 1) {
                pending.forEach(CompletableFuture::join);
                pending.clear();
            }
        }
    }
}
