package io.grape.vectors;

import static io.grape.vectors.TestVectors.NO_PAYLOAD;
import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.file.DiskSpace;
import io.grape.vectors.collection.CollectionStats;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.IndexHelper;
import io.grape.vectors.collection.IndexState;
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
    void aGraphBeginsWithTheRowsThatItIsWorthAndLaterRowsAreItsTail() {
        IndexBuilder builder = new IndexBuilder();
        try (VectorCollection collection = open(100, 20);
                Searcher searcher = collection.newSearcher()) {
            builder.add(collection);
            fill(collection, 0, 99);
            assertThat(builder.doWork()).isZero();
            assertThat(collection.stats().index()).isEqualTo(IndexState.SMALL);
            assertThat(collection.tailRows()).isZero();
            assertThat(collection.unlinkedRows()).as("below the indexing threshold").isZero();
            searcher.search(query(), 0, 5, 50);
            assertThat(searcher.exact()).isTrue();

            fill(collection, 99, 140);
            assertThat(collection.unlinkedRows()).as("the graph has not been created yet").isEqualTo(140);
            assertThat(collection.isTailFull()).as("no backpressure without a graph").isFalse();
            assertThat(builder.doWork()).isPositive();
            assertThat(collection.stats().index()).isEqualTo(IndexState.BUILDING);
            assertThat(collection.isTailFull()).isTrue();
            drain(builder);
            assertThat(collection.isTailFull()).isFalse();
            CollectionStats stats = collection.stats();
            assertThat(stats.indexedRows()).isEqualTo(140);
            assertThat(stats.graphNodes()).isEqualTo(140);
            assertThat(stats.tailRows()).isZero();
            assertThat(stats.points().livePoints()).isEqualTo(140);

            fill(collection, 140, 161);
            assertThat(collection.tailRows()).isEqualTo(21);
            assertThat(collection.unlinkedRows()).isEqualTo(21);
            assertThat(collection.isTailFull()).isTrue();
            searcher.search(query(), 0, 5, 50);
            assertThat(searcher.scanned()).isEqualTo(21);
            assertThat(collection.remove(0, 3, 2)).isTrue();
            assertThat(collection.points().size()).isEqualTo(160);
        }
        assertThat(builder.doWork()).as("a closed collection is deregistered").isZero();
    }

    @Test
    void aHelperLinksBesideTheBuilderAndForgetsWhatIsClosed() {
        IndexBuilder builder = new IndexBuilder();
        IndexHelper helper = builder.newHelper(2);
        assertThat(helper.roleName()).isEqualTo("index-2");
        try (VectorCollection collection = open(50, 1_000);
                Searcher searcher = collection.newSearcher()) {
            builder.add(collection);
            fill(collection, 0, 400);
            assertThat(helper.doWork()).as("there is no graph yet").isZero();
            assertThat(builder.doWork()).isPositive();
            int helped = 0;
            for (int turn = 0; turn < 50; turn++) {
                helped += helper.doWork();
                builder.doWork();
            }
            assertThat(helped).as("rows indexed by the worker").isBetween(30, 399);
            drain(builder);
            assertThat(collection.tailRows()).isZero();
            for (int id = 0; id < 400; id++) {
                searcher.search(buffer(vector(id)), 0, 1, 60);
                assertThat(searcher.idLeast(0)).isEqualTo(id);
            }
        }
        assertThat(helper.doWork()).isZero();
        assertThat(builder.doWork()).isZero();
        assertThat(helper.doWork()).isZero();
        helper.onClose();
    }

    @Test
    void whileThePaceSaysSoNothingIsLinkedButWhatIsLinkedIsMadeDurable() {
        boolean[] mayLink = {true};
        IndexBuilder builder = new IndexBuilder((tailBytes, maxTailBytes) -> mayLink[0]);
        try (VectorCollection collection = open(50, 1_000)) {
            builder.add(collection);
            fill(collection, 0, 60);
            assertThat(builder.doWork()).isPositive();
            mayLink[0] = false;
            long linked = collection.indexedRows();
            assertThat(builder.doWork()).isZero();
            collection.requestIndexCheckpoint();
            assertThat(builder.doWork()).isOne();
            assertThat(collection.indexedRows()).isEqualTo(linked).isLessThan(60);
            assertThat(collection.tailBytes()).isEqualTo((60 - linked) * ROW_BYTES);
            mayLink[0] = true;
            drain(builder);
            assertThat(collection.tailBytes()).isZero();
        }
        builder.onClose();
    }

    @Test
    void aCollectionWithoutIndexHasNoGraph() {
        try (VectorCollection off =
                VectorCollection.open(config(directory, DIMENSION, Metric.COSINE), IndexConfig.none(DIMENSION))) {
            fill(off, 0, 50);
            assertThat(off.buildWork(10)).isZero();
            assertThat(off.stats().index()).isEqualTo(IndexState.OFF);
            assertThat(off.isTailFull()).isFalse();
            off.checkpointIndex();
        }
    }

    @Test
    void aGraphWithoutRoomStandsStillAndSearchesScanWhatItLacks() {
        try (VectorCollection collection = VectorCollection.open(
                        config(directory, DIMENSION, Metric.EUCLIDEAN, 400_000),
                        new IndexConfig(true, 20, 1, new GraphConfig(DIMENSION, 1 << 12, 40, 16, 1)));
                Searcher searcher = collection.newSearcher()) {
            fill(collection, 0, 60);
            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.stats().index()).isEqualTo(IndexState.NO_ROOM);
            assertThat(collection.unlinkedRows()).isEqualTo(60);
            assertThat(collection.isTailFull()).as("no backpressure while indexing is out of space").isFalse();
            assertThat(searcher.search(query(), 0, 5, 50)).isEqualTo(5);
            assertThat(searcher.exact()).isTrue();
        }
    }

    @Test
    void pointsAreAdmittedWhereTheGraphHasNoRoomForItsFirstFile() {
        try (VectorCollection collection = VectorCollection.open(
                config(directory, DIMENSION, Metric.EUCLIDEAN, 400_000),
                new IndexConfig(true, 20, 1, new GraphConfig(DIMENSION, 1 << 12, 40, 16, 1)))) {
            fill(collection, 0, 60);
            assertThat(collection.admits(100, 0)).isTrue();
            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.stats().index()).isEqualTo(IndexState.NO_ROOM);
            assertThat(collection.admits(100, 0)).isTrue();
            fill(collection, 60, 160);
        }
    }

    @Test
    void aGraphLeavesTheLastOfTheDiskToPoints() {
        DiskSpace nearlyFull = new DiskSpace() {
            @Override
            public long usableBytes(Path any) {
                return keptBytes();
            }

            @Override
            public long keptBytes() {
                return 1 << 28;
            }
        };
        try (VectorCollection collection = VectorCollection.open(
                config(directory, DIMENSION, Metric.EUCLIDEAN, 1 << 28).on(nearlyFull),
                new IndexConfig(true, 20, 1, new GraphConfig(DIMENSION, 1 << 12, 40, 16, 1)))) {
            fill(collection, 0, 60);

            assertThat(collection.buildWork(10)).isZero();
            assertThat(collection.stats().index()).isEqualTo(IndexState.NO_ROOM);
        }
    }

    /** The graph is created between the capacity check, which did not account for it, and the last admitted write. */
    @Test
    void aGraphThatBeginsDoesNotTakeTheRoomOfPointsThatWereAdmitted() {
        GraphConfig graph = new GraphConfig(DIMENSION, 1 << 10, 40, 16, 1);
        IndexConfig index = new IndexConfig(true, 20, 1 << 20, graph);
        long budget;
        try (VectorCollection roomy = VectorCollection.open(manyIds("unconstrained", 1 << 28), index)) {
            fill(roomy, 0, 60);
            assertThat(roomy.buildWork(1)).isOne();
            budget = roomy.stats().points().fileBytes();
        }
        try (VectorCollection collection = VectorCollection.open(manyIds("tight", budget), index)) {
            fill(collection, 0, 60);
            assertThat(collection.admits(200, 0)).isTrue();
            collection.buildWork(1);
            fill(collection, 60, 260);
            assertThat(collection.stats().points().livePoints()).isEqualTo(260);
        }
    }

    private PointStoreConfig manyIds(String name, long budgetBytes) {
        PointStoreConfig usual = config(directory.resolve(name), DIMENSION, Metric.EUCLIDEAN, budgetBytes);
        return new PointStoreConfig(
                usual.directory(),
                usual.shape(),
                usual.segmentRows(),
                1 << 17,
                budgetBytes,
                1 << 12,
                usual.diskSpace());
    }

    @Test
    void pointsAreRefusedBeforeTheGraphsNextFileWouldNotFit() {
        GraphConfig graph = new GraphConfig(DIMENSION, 64, 40, 16, 1);
        try (VectorCollection collection = VectorCollection.open(
                config(directory, DIMENSION, Metric.EUCLIDEAN, 1 << 18), new IndexConfig(true, 20, 1 << 20, graph))) {
            int added = 0;
            while (collection.admits(1, 0) && added < 5_000) {
                fill(collection, added, ++added);
                while (collection.buildWork(50) > 0) {
                    assertThat(collection.stats().index()).isEqualTo(IndexState.BUILDING);
                }
            }
            assertThat(added).isBetween(100, 4_999);
            assertThat(collection.stats().index()).isEqualTo(IndexState.BUILDING);
            assertThat(collection.tailRows()).isZero();
        }
    }

    @Test
    void anOpenedCollectionSearchesItsGraphAtOnceAndLinksOnlyTheRest() {
        try (VectorCollection collection = open(50, 1_000)) {
            fill(collection, 0, 300);
            drain(collection);
            collection.checkpoint(4);
            fill(collection, 300, 320);
            collection.checkpoint(5);
        }
        try (VectorCollection collection = open(50, 1_000);
                Searcher searcher = collection.newSearcher()) {
            assertThat(collection.points().checkpointPosition()).isEqualTo(5);
            searcher.search(query(), 0, 5, 50);
            assertThat(searcher.exact()).isFalse();
            assertThat(searcher.scanned()).isEqualTo(20);
            drain(collection);
            assertThat(collection.tailRows()).isZero();
        }
    }

    @Test
    void aGraphThatIsAheadOfTheImageIsCutOffAndOneThatIsBehindGoesOn() {
        StoreManifest early;
        StoreManifest late;
        try (VectorCollection collection = open(50, 1_000)) {
            fill(collection, 0, 200);
            drain(collection);
            early = image(collection, 1);
            fill(collection, 200, 300);
            drain(collection);
            collection.requestIndexCheckpoint();
            assertThat(collection.buildWork(1)).isZero();
            fill(collection, 300, 330);
            drain(collection);
            late = image(collection, 2);
        }
        try (VectorCollection collection = open(late);
                Searcher searcher = collection.newSearcher()) {
            assertThat(collection.stats().indexedRows()).isEqualTo(300);
            searcher.search(query(), 0, 5, 50);
            assertThat(searcher.scanned())
                    .as("unindexed rows plus unreachable nodes")
                    .isBetween(30L, 30L + 300 / 20);
        }
        try (VectorCollection collection = open(early);
                Searcher searcher = collection.newSearcher()) {
            assertThat(collection.stats().indexedRows()).isEqualTo(200);
            fill(collection, 200, 260);
            drain(collection);
            assertThat(collection.stats().graphNodes()).isEqualTo(260);
            for (int id = 0; id < 260; id++) {
                searcher.search(buffer(vector(id)), 0, 1, 60);
                assertThat(searcher.idLeast(0)).isEqualTo(id);
            }
        }
    }

    /** A dangling symbolic link prevents creation of the dirty marker file, which simulates a full disk. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aGraphThatAFullDiskKeepsFromBeingOpenedIsOpenedOnceThereIsRoom() throws IOException {
        StoreManifest early;
        try (VectorCollection collection = open(50, 1_000)) {
            fill(collection, 0, 200);
            early = image(collection, 1);
            fill(collection, 200, 300);
            drain(collection);
            collection.checkpointIndex();
        }
        Path mark = directory.resolve("graph.changed");
        Files.createSymbolicLink(mark, directory.resolve("missing/file"));
        try (VectorCollection collection = open(early);
                Searcher searcher = collection.newSearcher()) {
            assertThat(collection.stats().index()).isEqualTo(IndexState.NO_ROOM);
            assertThat(collection.buildWork(1)).isZero();
            assertThat(searcher.search(query(), 0, 5, 50)).isEqualTo(5);
            Files.delete(mark);
            assertThat(collection.buildWork(1)).isPositive();
            assertThat(collection.stats().index()).isEqualTo(IndexState.BUILDING);
            assertThat(collection.indexedRows()).as("previously indexed rows").isEqualTo(200);
        }
    }

    @Test
    void theBuilderKeepsEveryGraphWhenItEnds() {
        IndexBuilder builder = new IndexBuilder();
        VectorCollection closed = VectorCollection.open(
                config(directory.resolve("other"), DIMENSION, Metric.EUCLIDEAN), index(50, 1_000));
        try (VectorCollection collection = open(50, 1_000)) {
            builder.add(closed);
            builder.add(collection);
            fill(collection, 0, 120);
            drain(builder);
            closed.close();
            builder.onClose();
            assertThat(builder.roleName()).isEqualTo("index");
            collection.points().checkpoint(1);
        }
        assertThat(Files.exists(directory.resolve("graph.manifest"))).isTrue();
    }

    @Test
    void valuesThatMakeNoSenseAreRefused() {
        assertThatThrownBy(() -> new IndexConfig(true, 0, 1, GraphConfig.of(3)))
                .isInstanceOfSatisfying(
                        VectorsException.class, e -> assertThat(e.reason()).isEqualTo(Reason.INVALID_CONFIG));
        assertThat(IndexConfig.of(3).minRows()).isEqualTo(2_000);
    }

    private VectorCollection open(int minRows, int tailRows) {
        return VectorCollection.open(config(directory, DIMENSION, Metric.EUCLIDEAN), index(minRows, tailRows));
    }

    private VectorCollection open(StoreManifest image) {
        return VectorCollection.open(
                config(directory, DIMENSION, Metric.EUCLIDEAN), index(50, 1_000), image, Runnable::run);
    }

    private StoreManifest image(VectorCollection collection, long position) {
        StoreManifest image = collection.points().image(position);
        StoreImage.of(directory, collection.points().shape(), image).force();
        return image;
    }

    private static IndexConfig index(int minRows, int tailRows) {
        return index(DIMENSION, minRows, tailRows);
    }

    static IndexConfig index(int dimension, int minRows, int tailRows) {
        return new IndexConfig(true, minRows, (long) tailRows * ROW_BYTES, new GraphConfig(dimension, 256, 40, 16, 1));
    }

    static void fill(VectorCollection collection, int from, int to) {
        for (int id = from; id < to; id++) {
            collection.add(0, id, 1, buffer(vector(id)), 0, NO_PAYLOAD, 0, 0);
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
            assertThat(collection.tailRows()).isNotNegative();
        }
    }

    static void drain(IndexBuilder builder) {
        int turns = 0;
        while (builder.doWork() > 0) {
            assertThat(++turns).isLessThan(100_000);
        }
    }
}
