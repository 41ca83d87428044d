package io.grape.node;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.platform.Counters;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three in-process nodes and corrupts the files of one while it is stopped. */
@Tag("extended")
class CorruptStoreSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int POINTS = 1_500;
    private static final int DIMENSION = 16;

    @TempDir
    private Path directory;

    private TestNodes nodes;

    @BeforeEach
    void setUp() {
        nodes = new TestNodes(directory, TestSettings.checkpoints(200, 300, 50, 256));
    }

    @AfterEach
    void stopAll() {
        nodes.close();
    }

    @Test
    @DisplayName("nodeWithCorruptFilesRecoversFromPeers (N=3; segment, data group manifest, metadata manifest)")
    void nodeWithCorruptFilesRecoversFromPeers() throws IOException {
        nodes.startAll();
        try (GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo points = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN)
                    .info();
            write(client, points, 0, POINTS);
            int victim = 2;
            // Wait for a checkpoint: with a complete log, the node would recover by replay instead of from its peers.
            Counters<CheckpointCounter> before = TestNodes.checkpointCounters(nodes.node(victim), 1);
            Wait.until("a checkpoint", () -> before.get(CheckpointCounter.COMPLETED) > 0);
            write(client, points, 0, 500);
            for (String kind : List.of("segment-0-0", "checkpoints/1", "checkpoints/0")) {
                nodes.stop(victim);
                write(client, points, 0, 20);
                corrupt(victim, kind);
                nodes.start(victim);
                if (kind.equals("checkpoints/0")) {
                    // The metadata log is short and complete, so no snapshot is needed.
                    continue;
                }
                Counters<CheckpointCounter> counters = TestNodes.checkpointCounters(nodes.node(victim), 1);
                Wait.until(
                        "a snapshot after corruption of " + kind, () -> counters.get(CheckpointCounter.INSTALLED) > 0);
                Wait.until("the repair to finish", () -> counters.get(CheckpointCounter.UNDER_REPAIR) == 0);
            }
            // With another node stopped, the quorum depends on the repaired node.
            nodes.stop(3);
            write(client, points, POINTS, POINTS + 20);
            for (int id = 0; id < POINTS + 20; id += 7) {
                int pointId = id;
                Wait.until("point " + id + " at the repaired node", () -> hasPoint(client, points, pointId));
            }
        }
    }

    private void corrupt(int nodeId, String kind) throws IOException {
        Path nodeDirectory = nodes.directoryOf(nodeId);
        try (Stream<Path> files = Files.walk(nodeDirectory)) {
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(path -> path.toString().contains(kind))
                    .toList()) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[3] ^= 4;
                Files.write(file, bytes);
            }
        }
    }

    private static boolean hasPoint(GrapeClient client, CollectionInfo points, int id) {
        return client.collection(points)
                        .onNode(2)
                        .retrieve(RetrieveRequest.of(id).withVectors(VectorSelector.ALL))
                        .size()
                == 1;
    }

    private static void write(GrapeClient client, CollectionInfo points, int from, int to) {
        for (int id = from; id < to; id += 5) {
            PointBatch batch = new PointBatch(DIMENSION);
            for (int i = id; i < Math.min(to, id + 5); i++) {
                float[] vector = new float[DIMENSION];
                vector[0] = i;
                batch.add(i, vector);
            }
            client.bulk().upsert(points, batch);
        }
    }
}
