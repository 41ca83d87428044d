package io.grape.vectors;

import static io.grape.vectors.TestVectors.NO_PAYLOAD;
import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.file.DiskSpace;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.IndexState;
import io.grape.vectors.collection.IndexWorker;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class VectorCollectionTest {
    static final int DIMENSION = 8;
    private static final int ROW_BYTES = 64;

    @TempDir
    Path directory;

    @Test
    void graphIsCreatedAtMinRowsAndLaterRowsFormBacklog() {
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        try (VectorCollection collection = open(100, 20);
                TestSearcher searcher = new TestSearcher(collection.points())) {
            builder.add(collection);
            fill(collection, 0, 99);
            assertThat(builder.doWork()).isZero();
            assertThat(collection.indexState()).isEqualTo(IndexState.SMALL);
            assertThat(collection.backlogRows()).isZero();
            assertThat(collection.unindexedRows())
                    .as("below the indexing threshold")
                    .isZero();
            searcher.search(query(), 0, 5, 50);
            assertThat(searcher.isExact()).isTrue();

            fill(collection, 99, 140);
            assertThat(collection.unindexedRows())
                    .as("the graph has not been created yet")
                    .isEqualTo(140);
            assertThat(collection.isBacklogFull())
                    .as("no backpressure without a graph")
                    .isFalse();
            assertThat(builder.doWork()).isPositive();
            assertThat(collection.indexState()).isEqualTo(IndexState.BUILDING);
            assertThat(collection.isBacklogFull()).isTrue();
            drain(builder);
            assertThat(collection.isBacklogFull()).isFalse();

            assertThat(collection.indexedRows()).isEqualTo(140);
            assertThat(TestStores.graphNodes(collection.points())).isEqualTo(140);
            assertThat(collection.backlogRows()).isZero();
            assertThat(collection.points().size()).isEqualTo(140);

            fill(collection, 140, 161);
            assertThat(collection.backlogRows()).isEqualTo(21);
            assertThat(collection.unindexedRows()).isEqualTo(21);
            assertThat(collection.isBacklogFull()).isTrue();
            searcher.search(query(), 0, 5, 50);
            assertThat(searcher.scannedRows()).isEqualTo(21);
            assertThat(TestStores.remove(collection.points(), 0, 3)).isTrue();
            assertThat(collection.points().size()).isEqualTo(160);
        }
        assertThat(builder.doWork()).as("a closed collection is deregistered").isZero();
    }

    @Test
    void workerIndexesAlongsideBuilderAndDropsClosedCollections() {
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        IndexWorker worker = builder.newWorker(2);
        assertThat(worker.roleName()).isEqualTo("index-2");
        try (VectorCollection collection = open(50, 1_000);
                TestSearcher searcher = new TestSearcher(collection.points())) {
            builder.add(collection);
            fill(collection, 0, 400);
            assertThat(worker.doWork()).as("there is no graph yet").isZero();
            assertThat(builder.doWork()).isPositive();
            int workerRows = 0;
            for (int cycle = 0; cycle < 50; cycle++) {
                workerRows += worker.doWork();
                builder.doWork();
            }
            assertThat(workerRows).as("rows indexed by the worker").isBetween(30, 399);
            drain(builder);
            assertThat(collection.backlogRows()).isZero();
            for (int id = 0; id < 400; id++) {
                searcher.search(buffer(vector(id)), 0, 1, 60);
                assertThat(searcher.idLow(0)).isEqualTo(id);
            }
        }
        assertThat(worker.doWork()).isZero();
        assertThat(builder.doWork()).isZero();
        assertThat(worker.doWork()).isZero();
        worker.onClose();
    }

    @Test
    void throttledBuilderStopsIndexingButStillCheckpoints() {
        boolean[] mayIndex = {true};
        IndexBuilder builder = new IndexBuilder((unindexedBytes, maxUnindexedBytes) -> mayIndex[0]);
        try (VectorCollection collection = open(50, 1_000)) {
            builder.add(collection);
            fill(collection, 0, 60);
            assertThat(builder.doWork()).isPositive();
            mayIndex[0] = false;
            long indexedRows = collection.indexedRows();
            assertThat(builder.doWork()).isZero();
            collection.requestIndexCheckpoint();
            assertThat(builder.doWork()).isOne();
            assertThat(collection.indexedRows()).isEqualTo(indexedRows).isLessThan(60);
            assertThat(collection.backlogBytes()).isEqualTo((60 - indexedRows) * ROW_BYTES);
            mayIndex[0] = true;
            drain(builder);
            assertThat(collection.backlogBytes()).isZero();
        }
        builder.onClose();
    }

    @Test
    void checkpointDuringABacklogWaitsUntilTheGraphHasGrown() throws IOException {
        try (VectorCollection collection = open(50, 1_000)) {
            fill(collection, 0, 640);
            while (collection.buildWork(10) > 0) {}
            collection.requestIndexCheckpoint();
            collection.buildWork(1);
            Path manifest = directory.resolve("graph.manifest");
            byte[] first = Files.readAllBytes(manifest);

            fill(collection, 640, 700);
            collection.buildWork(10);
            collection.requestIndexCheckpoint();
            collection.buildWork(20);
            assertThat(manifest).hasBinaryContent(first);
            collection.buildWork(25);
            byte[] second = Files.readAllBytes(manifest);
            assertThat(second).as("after growing by a 32nd").isNotEqualTo(first);

            collection.requestIndexCheckpoint();
            while (collection.buildWork(10) > 0) {}
            assertThat(Files.readAllBytes(manifest))
                    .as("once the backlog is gone")
                    .isNotEqualTo(second);
        }
    }

    @Test
    void collectionWithIndexDisabledHasNoGraph() {
        try (VectorCollection collection = VectorCollection.of(
                TestStores.open(config(directory, DIMENSION, Metric.COSINE)), IndexConfig.disabled())) {
            fill(collection, 0, 50);
            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.indexState()).isEqualTo(IndexState.OFF);
            assertThat(collection.isBacklogFull()).isFalse();
            collection.checkpointIndex();
        }
    }

    @Test
    void indexingPausesWithoutSpaceAndSearchesFallBackToScan() {
        try (VectorCollection collection = VectorCollection.of(
                        TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN, 400_000)),
                        new IndexConfig(true, 20, 1, _ -> new GraphConfig(DIMENSION, 1 << 12, 40, 16, 1)));
                TestSearcher searcher = new TestSearcher(collection.points())) {
            fill(collection, 0, 60);
            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.indexState()).isEqualTo(IndexState.OUT_OF_SPACE);
            assertThat(collection.unindexedRows()).isEqualTo(60);
            assertThat(collection.isBacklogFull())
                    .as("no backpressure while indexing is out of space")
                    .isFalse();
            assertThat(searcher.search(query(), 0, 5, 50)).isEqualTo(5);
            assertThat(searcher.isExact()).isTrue();
        }
    }

    @Test
    void pointsAreAdmittedWhenFirstGraphFileDoesNotFit() {
        try (VectorCollection collection = VectorCollection.of(
                TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN, 400_000)),
                new IndexConfig(true, 20, 1, _ -> new GraphConfig(DIMENSION, 1 << 12, 40, 16, 1)))) {
            fill(collection, 0, 60);
            assertThat(collection.points().hasCapacityFor(100, 0)).isTrue();
            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.indexState()).isEqualTo(IndexState.OUT_OF_SPACE);
            assertThat(collection.points().hasCapacityFor(100, 0)).isTrue();
            fill(collection, 60, 160);
        }
    }

    @Test
    void graphDoesNotUseDiskSpaceReservedForPoints() {
        DiskSpace nearlyFull = new DiskSpace() {
            @Override
            public long usableBytes(Path path) {
                return reservedBytes();
            }

            @Override
            public long reservedBytes() {
                return 1 << 28;
            }
        };
        try (VectorCollection collection = VectorCollection.of(
                TestStores.open(
                        config(directory, DIMENSION, Metric.EUCLIDEAN, 1 << 28).withDiskSpace(nearlyFull)),
                new IndexConfig(true, 20, 1, _ -> new GraphConfig(DIMENSION, 1 << 12, 40, 16, 1)))) {
            fill(collection, 0, 60);

            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.indexState()).isEqualTo(IndexState.OUT_OF_SPACE);
        }
    }

    /** The graph is created between the capacity check, which did not account for it, and the last admitted write. */
    @Test
    void newGraphDoesNotConsumeSpaceOfAdmittedPoints() {
        GraphConfig graph = new GraphConfig(DIMENSION, 1 << 10, 40, 16, 1);
        IndexConfig index = new IndexConfig(true, 20, 1 << 20, _ -> graph);
        long budget;
        try (VectorCollection unconstrained =
                VectorCollection.of(TestStores.open(configWithLargeIdMap("unconstrained", 1 << 28)), index)) {
            fill(unconstrained, 0, 60);
            assertThat(unconstrained.buildWork(1)).isOne();
            budget = unconstrained.points().fileBytes();
        }
        try (VectorCollection collection =
                VectorCollection.of(TestStores.open(configWithLargeIdMap("tight", budget)), index)) {
            fill(collection, 0, 60);
            assertThat(collection.points().hasCapacityFor(200, 0)).isTrue();
            collection.buildWork(1);
            fill(collection, 60, 260);
            assertThat(collection.points().size()).isEqualTo(260);
        }
    }

    private PointStoreConfig configWithLargeIdMap(String name, long budgetBytes) {
        PointStoreConfig defaults = config(directory.resolve(name), DIMENSION, Metric.EUCLIDEAN, budgetBytes);
        return new PointStoreConfig(
                defaults.directory(),
                defaults.columns(),
                new StoreManifest.Sizes(defaults.sizes().segmentRows(), 1 << 17, Integer.MAX_VALUE),
                budgetBytes,
                1 << 12,
                defaults.diskSpace(),
                _ -> {});
    }

    @Test
    void capacityCheckAccountsForNextGraphFile() {
        GraphConfig graph = new GraphConfig(DIMENSION, 64, 40, 16, 1);
        try (VectorCollection collection = VectorCollection.of(
                TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN, 1 << 18)),
                new IndexConfig(true, 20, 1 << 20, _ -> graph))) {
            int added = 0;
            while (collection.points().hasCapacityFor(1, 0) && added < 5_000) {
                fill(collection, added, ++added);
                while (collection.buildWork(50) > 0) {
                    assertThat(collection.indexState()).isEqualTo(IndexState.BUILDING);
                }
            }
            assertThat(added).isBetween(100, 4_999);
            assertThat(collection.indexState()).isEqualTo(IndexState.BUILDING);
            assertThat(collection.backlogRows()).isZero();
        }
    }

    @Test
    void reopenedCollectionReusesGraphAndIndexesOnlyRemainingRows() {
        try (VectorCollection collection = open(50, 1_000)) {
            fill(collection, 0, 300);
            drain(collection);
            TestStores.checkpoint(collection.points(), 4);
            fill(collection, 300, 320);
            TestStores.checkpoint(collection.points(), 5);
        }
        try (VectorCollection collection = open(50, 1_000);
                TestSearcher searcher = new TestSearcher(collection.points())) {
            assertThat(TestStores.checkpointPosition(collection.points())).isEqualTo(5);
            searcher.search(query(), 0, 5, 50);
            assertThat(searcher.isExact()).isFalse();
            assertThat(searcher.scannedRows()).isEqualTo(20);
            drain(collection);
            assertThat(collection.backlogRows()).isZero();
        }
    }

    @Test
    void graphIsTruncatedIfAheadOfImageAndResumedIfBehind() {
        StoreManifest early;
        StoreManifest late;
        try (VectorCollection collection = open(50, 1_000)) {
            fill(collection, 0, 200);
            drain(collection);
            early = syncedManifest(collection, 1);
            fill(collection, 200, 300);
            drain(collection);
            collection.requestIndexCheckpoint();
            assertThat(collection.buildWork(1)).isZero();
            fill(collection, 300, 330);
            drain(collection);
            late = syncedManifest(collection, 2);
        }
        try (VectorCollection collection = open(late);
                TestSearcher searcher = new TestSearcher(collection.points())) {
            assertThat(collection.indexedRows()).isEqualTo(300);
            searcher.search(query(), 0, 5, 50);
            assertThat(searcher.scannedRows())
                    .as("unindexed rows plus unreachable nodes")
                    .isBetween(30L, 30L + 300 / 20);
        }
        try (VectorCollection collection = open(early);
                TestSearcher searcher = new TestSearcher(collection.points())) {
            assertThat(collection.indexedRows()).isEqualTo(200);
            fill(collection, 200, 260);
            drain(collection);
            assertThat(TestStores.graphNodes(collection.points())).isEqualTo(260);
            for (int id = 0; id < 260; id++) {
                searcher.search(buffer(vector(id)), 0, 1, 60);
                assertThat(searcher.idLow(0)).isEqualTo(id);
            }
        }
    }

    /** A dangling symbolic link prevents creation of the dirty marker file, which simulates a full disk. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void graphOpenIsRetriedOnceDiskSpaceIsFreed() throws IOException {
        StoreManifest early;
        try (VectorCollection collection = open(50, 1_000)) {
            fill(collection, 0, 200);
            early = syncedManifest(collection, 1);
            fill(collection, 200, 300);
            drain(collection);
            collection.checkpointIndex();
        }
        Path dirtyMarker = directory.resolve("graph.changed");
        Files.createSymbolicLink(dirtyMarker, directory.resolve("missing/file"));
        try (VectorCollection collection = open(early);
                TestSearcher searcher = new TestSearcher(collection.points())) {
            assertThat(collection.indexState()).isEqualTo(IndexState.OUT_OF_SPACE);
            assertThat(collection.buildWork(1)).isZero();
            assertThat(searcher.search(query(), 0, 5, 50)).isEqualTo(5);
            Files.delete(dirtyMarker);
            assertThat(collection.buildWork(1)).isPositive();
            assertThat(collection.indexState()).isEqualTo(IndexState.BUILDING);
            assertThat(collection.indexedRows()).as("previously indexed rows").isEqualTo(200);
        }
    }

    @Test
    void builderCheckpointsGraphsOnClose() {
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        VectorCollection closed = VectorCollection.of(
                TestStores.open(config(directory.resolve("other"), DIMENSION, Metric.EUCLIDEAN)),
                indexConfig(50, 1_000));
        try (VectorCollection collection = open(50, 1_000)) {
            builder.add(closed);
            builder.add(collection);
            fill(collection, 0, 120);
            drain(builder);
            closed.close();
            builder.onClose();
            assertThat(builder.roleName()).isEqualTo("index");
            TestStores.checkpoint(collection.points(), 1);
        }
        assertThat(Files.exists(directory.resolve("graph.manifest"))).isTrue();
    }

    @Test
    void invalidIndexConfigIsRejected() {
        assertThatThrownBy(() -> new IndexConfig(true, 0, 1, _ -> GraphConfig.of(3)))
                .isInstanceOfSatisfying(
                        VectorsException.class, e -> assertThat(e.reason()).isEqualTo(Reason.INVALID_CONFIG));
        assertThat(TestStores.DEFAULT_INDEX.minRows()).isEqualTo(2_000);
    }

    private VectorCollection open(int minRows, int maxUnindexedRows) {
        return VectorCollection.of(
                TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN)),
                indexConfig(minRows, maxUnindexedRows));
    }

    private VectorCollection open(StoreManifest manifest) {
        return VectorCollection.of(
                PointStore.open(config(directory, DIMENSION, Metric.EUCLIDEAN), manifest, Runnable::run),
                indexConfig(50, 1_000));
    }

    private StoreManifest syncedManifest(VectorCollection collection, long position) {
        StoreManifest manifest = collection.points().captureManifest(position);
        new StoreImage(directory, manifest).sync();
        return manifest;
    }

    private static IndexConfig indexConfig(int minRows, int maxUnindexedRows) {
        return indexConfig(DIMENSION, minRows, maxUnindexedRows);
    }

    static IndexConfig indexConfig(int dimension, int minRows, int maxUnindexedRows) {
        return new IndexConfig(
                true, minRows, (long) maxUnindexedRows * ROW_BYTES, _ -> new GraphConfig(dimension, 256, 40, 16, 1));
    }

    static void fill(VectorCollection collection, int from, int to) {
        for (int id = from; id < to; id++) {
            TestStores.upsert(collection.points(), 0, id, 1, buffer(vector(id)), 0, NO_PAYLOAD, 0, 0);
        }
    }

    private static float[] vector(int id) {
        return TestVectors.random(new Random(id), DIMENSION);
    }

    private static org.agrona.DirectBuffer query() {
        return buffer(vector(-1));
    }

    static void drain(VectorCollection collection) {
        while (collection.buildWork(100) > 0) {
            assertThat(collection.backlogRows()).isNotNegative();
        }
    }

    static void drain(IndexBuilder builder) {
        int cycles = 0;
        while (builder.doWork() > 0) {
            assertThat(++cycles).isLessThan(100_000);
        }
    }
}
