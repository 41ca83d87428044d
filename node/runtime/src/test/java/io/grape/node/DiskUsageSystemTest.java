package io.grape.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import io.grape.client.GrapeClient;
import io.grape.client.admin.CompactionResult;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures data directories by the lengths of their files, which are never less than the data that they hold. */
@Tag("extended")
class DiskUsageSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int DIMENSION = 768;
    private static final CollectionSchema PLAIN = CollectionSchema.of(DIMENSION, Metric.EUCLIDEAN);
    private static final CollectionSchema INDEXED = PLAIN.withIndex("n", IndexType.INTEGER);

    @TempDir
    private Path directory;

    @Test
    void forcedCompactionFreesSpaceOnEveryReplicaBeforeItReturns() {
        try (TestNodes nodes = new TestNodes(directory, CheckpointSettings.defaults())) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                CollectionInfo points =
                        client.createCollection("points", INDEXED).info();
                insert(client, points, 1_000);
                client.collection(points).delete(LongStream.range(10, 1_000).toArray());

                CompactionResult result = client.collection(points).compact();

                assertThat(result.replicas()).hasSize(3 * client.groupIds().size());
                assertThat(result.bytesBefore()).isGreaterThan(3L * 1_000 * DIMENSION * Float.BYTES);
                assertThat(result.bytesAfter()).isBetween(3L * 10 * DIMENSION * Float.BYTES, 1L << 20);
                for (int node = 1; node <= 3; node++) {
                    assertThat(bytes(nodes.directoryOf(node).resolve("collections/1")))
                            .isBetween(1L, 256L << 10);
                }
                assertHasTenPoints(client, points);
                assertThat(client.collection(points).compact().bytesBefore()).isLessThan(1L << 20);
            }
        }
    }

    /** The second compaction follows a checkpoint at the same log index, whose entry is no longer in the log. */
    @Test
    void compactionNeedsNoLaterWriteAndSurvivesRestart() {
        NodeConfig config = config(Map.of("GRAPE_CHECKPOINT_TRAILING_ENTRIES", "0", "GRAPE_CLUSTER_GROUPS", "1"));
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            GrapeClient client = grape.client();
            for (String name : new String[] {"first", "second"}) {
                CollectionInfo points = client.createCollection(name, PLAIN).info();
                insert(client, points, 12);
                client.collection(points).delete(10, 11);
            }
            client.collection("first").compact();
            String[] checkpoints = directory.resolve("checkpoints/1").toFile().list();

            client.collection("second").compact();

            assertThat(directory.resolve("checkpoints/1").toFile().list()).isEqualTo(checkpoints);
            assertThat(directory.resolve("collections/1").toFile().list()).containsExactlyInAnyOrder("1~14", "2~14");
        }
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            assertHasTenPoints(
                    grape.client(), grape.client().fixedCollection("second").info());
        }
    }

    @Test
    @Tag("slow")
    void idleNodeFreesStoresIndexesAndJournalByItself() {
        try (EmbeddedGrape grape = EmbeddedGrape.start(config(Map.of(
                "GRAPE_JOURNAL_SEGMENT_MIB",
                "16",
                "GRAPE_CHECKPOINT_TRAILING_MIB",
                "1",
                "GRAPE_THREADING",
                "shared")))) {
            CollectionInfo points =
                    grape.client().createCollection("points", INDEXED).info();
            insert(grape.client(), points, 16_000);
            assertThat(bytes(directory)).isGreaterThan(96L << 20);

            grape.client()
                    .collection(points)
                    .delete(LongStream.range(10, 16_000).toArray());

            Wait.until("the store to shrink", () -> bytes(directory.resolve("collections")) < 256 << 10);
            Wait.until("the journal to shrink to three segments", () -> bytes(directory) < 49 << 20);
            assertHasTenPoints(grape.client(), points);
        }
    }

    @Test
    @Tag("slow")
    void thousandSmallCollectionsFitInTwoGibibytes() {
        NodeConfig config = config(Map.of("GRAPE_CLUSTER_GROUPS", "4"));
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            for (int i = 0; i < 1_000; i++) {
                insert(
                        grape.client(),
                        grape.client()
                                .createCollection("c" + i, i % 10 == 0 ? INDEXED : PLAIN)
                                .info(),
                        10);
            }
            assertHoldsThousandCollections(grape.client());
        }
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            assertHoldsThousandCollections(grape.client());
        }
    }

    private void assertHoldsThousandCollections(GrapeClient client) {
        assertThat(client.listCollections()).hasSize(1_000).allSatisfy(points -> assertHasTenPoints(client, points));
        assertThat(bytes(directory)).isLessThan(2L << 30);
        System.gc();
        assertThat(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed())
                .isLessThan(384L << 20);
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

        assertThat(system.getOpenFileDescriptorCount()).isLessThan(1_024);
    }

    private NodeConfig config(Map<String, String> environment) {
        return NodeConfigFile.single(directory, TestPorts.free(), environment);
    }

    private static void insert(GrapeClient client, CollectionInfo points, int count) {
        PointBatch batch = new PointBatch(DIMENSION);
        IntStream.range(0, count).forEach(id -> batch.add(id, vector(id), ("{\"n\":" + id + "}").getBytes(UTF_8)));
        client.bulk().upsert(points, batch);
    }

    private static float[] vector(int id) {
        Random random = new Random(id);
        float[] vector = new float[DIMENSION];
        IntStream.range(0, DIMENSION).forEach(i -> vector[i] = random.nextFloat());
        return vector;
    }

    private static void assertHasTenPoints(GrapeClient client, CollectionInfo points) {
        assertThat(client.collection(points)
                        .query(QueryRequest.nearest(vector(7)).limit(20))
                        .hits())
                .hasSize(10);
        assertThat(client.collection(points)
                        .retrieve(RetrieveRequest.of(7).withVectors(VectorSelector.ALL))
                        .getFirst()
                        .vector())
                .isEqualTo(vector(7));
    }

    private static long bytes(Path path) {
        File[] children = path.toFile().listFiles();
        return children == null
                ? path.toFile().length()
                : Arrays.stream(children)
                        .mapToLong(child -> bytes(child.toPath()))
                        .sum();
    }
}
