package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.admin.CompactionResult;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.shards.health.ClusterHealth;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node whose file system fills up while the journal still has enough space. */
@Timeout(300)
@Tag("extended")
class DiskFullSystemTest {
    private static final int DIMENSION = 1024;

    @TempDir
    private Path directory;

    private SmallDisk disk;
    private NodeConfig config;

    @BeforeEach
    void mount() throws IOException {
        disk = SmallDisk.mount(directory, 200);
        config = NodeConfigFile.single(
                disk.data(),
                FreePorts.find(1).getFirst(),
                Map.of(
                        // The disk is sized for one journal.
                        "GRAPE_THREADING",
                        "shared",
                        "GRAPE_JOURNAL_MIN_FREE_MIB",
                        "48",
                        "GRAPE_LIMITS_IN_FLIGHT_MIB",
                        "2",
                        "GRAPE_LIMITS_BUDGET_MIB",
                        "128",
                        "GRAPE_INDEX_ENABLED",
                        "false"));
    }

    @AfterEach
    void unmount() {
        CloseHelper.close(disk);
    }

    @Test
    void rejectsUpsertsWhileSpaceRemainsToRestartAndDropCollection() {
        long written = 0;
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            CollectionInfo points = grape.client()
                    .createCollection("points", DIMENSION, Metric.DOT)
                    .info();
            while (tryUpsert(grape.client(), points, written)) {
                written++;
            }
        }
        assertThat(written).isPositive();

        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            GrapeClient client = grape.client();
            CollectionInfo points = client.fixedCollection("points").info();
            long[] ids = {0, written - 1, written};
            assertThat(client.collection(points).retrieve(RetrieveRequest.of(ids)))
                    .hasSize(2);
            assertThat(client.collection(points).delete(0).changed()).isOne();

            CollectionInfo next =
                    client.createCollection("next", DIMENSION, Metric.DOT).info();
            // A restart may have freed some space.
            assertThat(LongStream.range(0, written).allMatch(id -> tryUpsert(client, next, id)))
                    .isFalse();

            client.dropCollection("points");

            Wait.until("the dropped collection's space to be reclaimed", () -> tryUpsert(client, next, 0));
        }
    }

    @Test
    void droppedCollectionIsRemovedBeforeTheDiskIsFull() throws IOException {
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            GrapeClient client = grape.client();
            assertThat(tryUpsert(
                            client,
                            client.createCollection("points", DIMENSION, Metric.DOT)
                                    .info(),
                            1))
                    .isTrue();
            Wait.until("the journal's spare segment", () -> directory.toFile().getUsableSpace() >> 20 < 200 - 2 * 64);
            client.dropCollection("points");
            assertThat(client.listDroppedCollections()).hasSize(1);
            disk.leaveFree(50);
            Wait.until("its removal", () -> client.listDroppedCollections().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void historyGivesWayBeforeAWriteIsRefused(boolean isByFilter) throws IOException {
        var settings = Map.of(
                "GRAPE_THREADING", "shared",
                "GRAPE_JOURNAL_SEGMENT_MIB", "16",
                "GRAPE_JOURNAL_MIN_FREE_MIB", "16",
                "GRAPE_INDEX_ENABLED", "false");
        try (EmbeddedGrape grape = EmbeddedGrape.start(NodeConfigFile.single(disk.data(), config.port(), settings))) {
            CollectionClient points = grape.client().createCollection("points", DIMENSION, Metric.DOT);
            points.upsert(pointsOf(1));
            Instant written = points.history().until();
            Wait.until("the next second", () -> points.history().until().isAfter(written));
            points.upsert(pointsOf(2));
            points.compact();
            disk.leaveFree(36);
            // The node polls the free space, and no real writer fills a disk between two polls.
            Wait.until("the node to notice", () -> reportedFreeBytes(grape) <= 36 << 20);
            assertThat(points.history().from()).isBeforeOrEqualTo(written.plusSeconds(1));

            if (isByFilter) {
                points.update(Update.setPayload(Selector.where(Filter.all()), Map.of("text", "x".repeat(1200))));
            } else {
                assertThat(LongStream.range(1 << 20, 1 << 21)
                                .allMatch(id -> tryUpsert(grape.client(), points.info(), id)))
                        .isFalse();
            }

            assertThat(points.history().from()).isAfter(written.plusSeconds(1));
        }
    }

    private static double reportedFreeBytes(EmbeddedGrape grape) {
        return grape.node()
                .statusPages()
                .get("/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith("grape_disk_free_bytes"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static List<Point> pointsOf(float component) {
        float[] vector = new float[DIMENSION];
        Arrays.fill(vector, component);
        return LongStream.range(0, 3000).mapToObj(id -> Point.of(id, vector)).toList();
    }

    @Test
    void writesAndHealthChangeAtTheConfiguredThreshold() throws IOException {
        // The default limit on writes in flight exceeds the free space.
        var settings = Map.of("GRAPE_THREADING", "shared", "GRAPE_JOURNAL_MIN_FREE_MIB", "48");
        try (EmbeddedGrape grape = EmbeddedGrape.start(NodeConfigFile.single(disk.data(), config.port(), settings))) {
            GrapeClient client = grape.client();
            CollectionInfo points =
                    client.createCollection("points", DIMENSION, Metric.DOT).info();
            Update setPayload = Update.setPayload(Selector.ids(1), Map.of("a", 1));
            assertThat(tryUpsert(client, points, 1)).isTrue();

            Wait.until("the journal's spare segment", () -> directory.toFile().getUsableSpace() >> 20 < 200 - 2 * 64);
            disk.leaveFree(46);
            Wait.until("red", () -> client.admin().status().health() == ClusterHealth.RED);
            assertThat(client.admin().status().reasons())
                    .anyMatch(reason -> reason.contains("journal.min-free-mib is 48"));
            assertThat(tryUpsert(client, points, 2)).isFalse();
            assertThat(catchThrowableOfType(
                            GrapeException.class,
                            () -> client.collection(points).update(setPayload)))
                    .hasMessageContaining("journal.min-free-mib is 48");

            disk.leaveFree(50);
            Wait.until("green", () -> client.admin().status().health() == ClusterHealth.GREEN);
            assertThat(tryUpsert(client, points, 2)).isTrue();
            client.collection(points).update(setPayload);
        }
    }

    @Test
    void volumeWithoutInodesRejectsWritesAndNewCollections() {
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            GrapeClient client = grape.client();
            CollectionInfo points =
                    client.createCollection("points", DIMENSION, Metric.DOT).info();

            disk.limitInodes(200);
            Wait.until("red", () -> client.admin().status().health() == ClusterHealth.RED);
            assertThatThrownBy(() ->
                            client.bulk().upsert(points, new PointBatch(DIMENSION).add(1, new float[DIMENSION])))
                    .hasMessageContaining("256 free inodes");
            assertThatThrownBy(() -> client.createCollection("next", DIMENSION, Metric.DOT))
                    .hasMessageContaining("256 free inodes");

            disk.limitInodes(10_000);
            Wait.until("green", () -> client.admin().status().health() == ClusterHealth.GREEN);
            assertThat(tryUpsert(
                            client,
                            client.createCollection("next", DIMENSION, Metric.DOT)
                                    .info(),
                            1))
                    .isTrue();
        }
    }

    @Test
    void nodeStartsOnAFullDiskOnceAndThenNeedsSpace() throws IOException {
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            CollectionInfo points = grape.client()
                    .createCollection("points", DIMENSION, Metric.DOT)
                    .info();
            assertThat(tryUpsert(grape.client(), points, 7) && tryUpsert(grape.client(), points, 8))
                    .isTrue();
            Wait.until(
                    "the ballast",
                    () -> disk.data().resolve(Ballast.NAME).toFile().length() > 0);
        }
        disk.fill();
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            assertThat(grape.client().fixedCollection("points").delete(8).changed())
                    .isOne();
        }
        disk.fill();

        GrapeException ex = catchThrowableOfType(GrapeException.class, () -> GrapeNode.launch(config));
        assertThat(ex.code()).isEqualTo(ErrorCode.DISK_SPACE);
        assertThat(ex).hasMessageContaining("free disk space");

        disk.freeSpace();
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            assertThat(grape.client().fixedCollection("points").delete(7).changed())
                    .isOne();
        }
    }

    @Test
    void compactionOnFullDiskFailsClearlyAndSucceedsOnceSpaceIsFreed() throws IOException {
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            GrapeClient client = grape.client();
            CollectionInfo points =
                    client.createCollection("points", DIMENSION, Metric.DOT).info();
            assertThat(LongStream.range(0, 10).allMatch(id -> tryUpsert(client, points, id)))
                    .isTrue();

            // A compaction can succeed in the space that the journal's spare segments leave behind.
            GrapeException ex = null;
            int deleted = 0;
            while (ex == null && deleted < 5) {
                client.collection(points).delete(deleted++);
                disk.fill();
                ex = catchThrowableOfType(
                        GrapeException.class, () -> client.collection(points).compact());
            }

            assertThat(ex).isNotNull();
            assertThat(ex.code()).isEqualTo(ErrorCode.STORAGE_FULL);
            assertThat(ex.getMessage()).containsPattern("compacted 0 of 1 replicas.*needs \\d+ bytes");
            disk.freeSpace();
            Wait.until("writes to resume", () -> tryUpsert(client, points, 10));
            CompactionResult result = client.collection(points).compact();
            assertThat(result.bytesAfter()).isLessThan(result.bytesBefore());
            assertThat(client.fixedCollection("points").info().points()).isEqualTo(11 - deleted);
        }
    }

    private static boolean tryUpsert(GrapeClient client, CollectionInfo collection, long id) {
        try {
            client.bulk().upsert(collection, new PointBatch(DIMENSION).add(id, new float[DIMENSION]));
            return true;
        } catch (GrapeException ex) {
            assertThat(ex.code()).isEqualTo(ErrorCode.STORAGE_FULL);
            assertThat(ex.getMessage()).containsPattern("needs \\d+ bytes.* has \\d+ bytes free");
            return false;
        }
    }
}
