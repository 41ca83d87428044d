package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.AddressSpace;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.ImageVerifier;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damages the values of a store whose policy tolerates that. */
class ToleratedDamageTest {
    private static final int IDS = 4;
    private static final int FILE_HEADER_BYTES = 64;
    private static final List<Column> COLUMNS =
            List.of(TestRows.COLUMNS.get(0), TestRows.COLUMNS.get(3), TestRows.COLUMNS.get(4));

    @TempDir
    Path directory;

    private final Random random = new Random(1);

    @Test
    @Tag("extended")
    void bitFlipInAnyWordOfValueFilesCostsAtMostOnePoint() throws IOException {
        Path source = directory.resolve("source");
        StoreImage image;
        long[] digests;
        try (PointStore store = TestStores.open(TestRows.config(source, COLUMNS));
                PointReader reader = new PointReader(store.newView())) {
            for (int version = 0; version <= IDS; version++) {
                store.put(TestRows.random(random, version % IDS, version, COLUMNS));
            }
            store.setPayload(TestRows.withPayload(random, 1, 9));
            image = new StoreImage(source, store.captureManifest(1));
            digests = LongStream.range(0, IDS)
                    .map(id -> reader.get(0, id) ? reader.row().digest() : 0)
                    .toArray();
        }
        int lost = 0;
        for (int file : List.of(0, image.fileCount() - 1)) {
            for (int word = FILE_HEADER_BYTES; word < image.fileBytes(file); word += Long.BYTES) {
                if (image.isUnused(file, word, Long.BYTES)) {
                    continue;
                }
                int offset = word + random.nextInt(Long.BYTES);
                flip(source.resolve(image.fileName(file)), offset);
                try (ImageVerifier verifier = new ImageVerifier(image, (_, _) -> {})) {
                    assertThat(verifier.verify(file, offset, 1))
                            .as("file %d at %d", file, offset)
                            .isNotEqualTo(ImageVerifier.Result.INTACT);
                }
                lost += deleteDamagedAndCompact(image, digests);
                flip(source.resolve(image.fileName(file)), offset);
            }
        }
        assertThat(lost).isGreaterThan(50);
    }

    private int deleteDamagedAndCompact(StoreImage image, long[] digests) {
        List<DamagedPointException> damaged;
        StoreManifest cleared;
        try (PointStore store = open(image.directory(), image.manifest())) {
            store.scrub(Long.MAX_VALUE);
            damaged = store.damagedPoints(IDS);
            assertThat(damaged).hasSizeLessThan(2);
            damaged.forEach(point -> TestStores.remove(store, point.idHigh(), point.idLow()));
            assertThat(store.damagedPoints(IDS)).isEmpty();
            cleared = store.captureManifest(2);
        }
        try (PointStore reopened = open(image.directory(), cleared);
                PointStore target = open(directory.resolve("target"), StoreCompaction.targetManifest(reopened))) {
            StoreCompaction compaction = new StoreCompaction(reopened, target, false);
            assertThat(compaction.copy(Integer.MAX_VALUE)).isTrue();
            compaction.finish();
            long lostDigest =
                    damaged.isEmpty() ? 0 : digests[(int) damaged.getFirst().idLow()];
            assertThat(target.stateHash()).isEqualTo(LongStream.of(digests).sum() - lostDigest);
        }
        return damaged.size();
    }

    @Test
    void searchFailsEvenIfDamageMovedTheVectorAway() {
        try (PointStore store = denseStore(Metric.EUCLIDEAN);
                TestSearcher searcher = new TestSearcher(store)) {
            load(store, 0, 10);
            overwrite(store, 3, 1e6f);
            store.scrub(Long.MAX_VALUE);
            assertThatThrownBy(() -> searcher.search(TestVectors.buffer(new float[8]), 0, 1))
                    .isInstanceOfSatisfying(
                            DamagedPointException.class,
                            damage -> assertThat(damage.idLow()).isEqualTo(3));
        }
    }

    @ParameterizedTest
    @EnumSource(Metric.class)
    void graphStaysUsableAroundReplacedNodesThatAreNotFinite(Metric metric) {
        try (PointStore store = denseStore(metric);
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(8));
                TestSearcher searcher = new TestSearcher(store)) {
            load(store, 0, 400);
            GraphSearchTest.drain(indexer);
            for (int row = 0; row < 20; row++) {
                overwrite(store, row, row % 2 == 0 ? Float.NaN : Float.MAX_VALUE);
            }
            load(store, 400, 500);
            load(store, 0, 100);
            GraphSearchTest.drain(indexer);
            assertThat(searcher.search(TestVectors.buffer(TestVectors.random(random, 8)), 0, 10, 32))
                    .isEqualTo(10);
        }
    }

    @Test
    void writesDoNotWaitForIndexingThatDamageHasEnded() {
        try (VectorCollection collection =
                VectorCollection.of(denseStore(Metric.EUCLIDEAN), TestStores.DEFAULT_INDEX)) {
            List<VectorsException> reported = new ArrayList<>();
            collection.setCorruptionHandler(reported::add);
            load(collection.points(), 0, IndexConfig.DEFAULT_MIN_ROWS);
            overwrite(collection.points(), 3, 1e6f);
            IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
            builder.add(collection);
            builder.doWork();
            assertThat(reported).singleElement().isInstanceOf(DamagedPointException.class);
            assertThat(collection.backlogRows()).isZero();
        }
    }

    private PointStore denseStore(Metric metric) {
        PointStore store = TestStores.open(TestVectors.config(directory, 8, metric));
        store.damage().setPolicy(() -> true);
        return store;
    }

    private void load(PointStore store, int from, int to) {
        for (int id = from; id < to; id++) {
            TestVectors.put(store, id, 1, TestVectors.random(random, 8));
        }
    }

    private static void overwrite(PointStore store, int row, float component) {
        AddressSpace.ALL.set(
                ValueLayout.JAVA_FLOAT,
                store.rows().files().columns()[0].dense().address(row),
                component);
    }

    private static PointStore open(Path path, StoreManifest manifest) {
        PointStore store = PointStore.open(TestRows.config(path, COLUMNS), manifest, Runnable::run);
        store.damage().setPolicy(() -> true);
        return store;
    }

    private static void flip(Path path, int offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            int value = file.read();
            file.seek(offset);
            file.write(value ^ 4);
        }
    }
}
