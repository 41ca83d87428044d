package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.AddressSpace;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.DenseVectors;
import io.grape.vectors.segment.ImageVerifier;
import io.grape.vectors.segment.MismatchHandler;
import io.grape.vectors.segment.Scrubber;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages the files of an open store. Every read must either be correct or fail with the name of a file. */
class StoreCorruptionTest {
    private static final int IDS = 8;
    private static final List<Column> COLUMNS = TestRows.COLUMNS;

    @TempDir
    Path directory;

    private final Random random = new Random(1);

    @Test
    @Tag("extended")
    void bitFlipInAnyWordIsDetectedOrHarmless() throws IOException {
        try (PointStore store = TestStores.open(TestRows.config(directory, COLUMNS))) {
            populate(store);
            StoreImage image = new StoreImage(directory, store.captureManifest(1));
            List<Object> intact = readAll(store);
            for (int file = 0; file < image.fileCount(); file++) {
                Path path = directory.resolve(image.fileName(file));
                int detected = 0;
                for (int word = 0; word < image.fileBytes(file); word += Long.BYTES) {
                    if (!image.isUnused(file, word, Long.BYTES)) {
                        detected += flipAndCheck(store, image, file, word + random.nextInt(Long.BYTES), intact) ? 1 : 0;
                    }
                }
                assertThat(detected).as("detected in %s", path).isGreaterThan(20);
            }
        }
    }

    private void populate(PointStore store) {
        for (int version = 0; version < IDS + 2; version++) {
            store.put(TestRows.random(random, version % IDS, version, COLUMNS));
        }
        for (int version = 20; version < 23; version++) {
            store.setPayload(TestRows.withPayload(random, version % 2, version));
        }
        store.delete(0, 5);
    }

    private boolean flipAndCheck(PointStore store, StoreImage image, int file, int offset, List<Object> intact)
            throws IOException {
        Path path = directory.resolve(image.fileName(file));
        int mask = 1 << random.nextInt(Byte.SIZE);
        xor(path, offset, mask);
        boolean readFailed = fails(
                path,
                () -> assertThat(readAll(store)).as("%s at %d", path, offset).isEqualTo(intact));
        boolean scrubFailed = fails(path, () -> new Scrubber(store.rows()).step(Long.MAX_VALUE));
        try (ImageVerifier verifier = new ImageVerifier(image, MismatchHandler.THROW)) {
            boolean imageFailed = fails(path, () -> verifier.verify(file, 0, (int) image.fileBytes(file)));
            assertThat(imageFailed).as("image of %s at %d", path, offset).isEqualTo(scrubFailed);
        }
        assertThat(scrubFailed || !readFailed)
                .as("scrub of %s at %d", path, offset)
                .isTrue();
        xor(path, offset, mask);
        return scrubFailed;
    }

    private static List<Object> readAll(PointStore store) {
        List<Object> results = new ArrayList<>();
        try (StoreView view = store.newView().begin()) {
            for (Column column : COLUMNS.subList(0, 3)) {
                Hits hits = view.search(column, TestRows.vector(new Random(2), column), IDS, new SearchParameters());
                IntStream.range(0, hits.count())
                        .forEach(i -> results.add(List.of(view.idLow(hits.row(i)), hits.score(i))));
            }
            for (long id = 0; id < IDS; id++) {
                int row = view.find(0, id);
                results.add(row == StoreView.NO_ROW ? "absent" : TestRows.bytes(view.read(row, new Row()), COLUMNS));
            }
            view.forEachChangedRow(0, results::add);
        }
        return results;
    }

    @Test
    void verifyingPartOfFileCoversValuesThatOverlapIt() throws IOException {
        try (PointStore store = TestStores.open(TestRows.config(directory, List.of()))) {
            store.put(new Row().putPayload(new byte[1_000]));
            store.setPayload(new Row().putPayload(new byte[1_000]));
            StoreImage image = new StoreImage(directory, store.captureManifest(1));
            Path path = directory.resolve("payload-0");
            xor(path, 1_500, 1);
            try (ImageVerifier verifier = new ImageVerifier(image, MismatchHandler.THROW)) {
                assertThat(fails(path, () -> verifier.verify(2, 0, 1_000))).isFalse();
                assertThat(fails(path, () -> verifier.verify(2, 1_500, 1))).isTrue();
            }
        }
    }

    @Test
    void damagedDeletionFailsOpenInsteadOfRevivingPoint() throws IOException {
        PointStoreConfig config = TestRows.config(directory, COLUMNS);
        try (PointStore store = TestStores.open(config)) {
            populate(store);
            TestStores.checkpoint(store, 1);
        }
        Path path = directory.resolve("rows-0");
        xor(path, 64 + 64 * config.sizes().segmentRows() + Long.BYTES, 2);
        assertThat(fails(path, () -> TestStores.open(config).close())).isTrue();
    }

    @Test
    void indexerAndScanReportVectorsThatAreNoLongerFinite() {
        try (PointStore store = TestStores.open(TestVectors.config(directory, 8, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(8));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int id = 0; id < 400; id++) {
                TestVectors.put(store, id, 1, TestVectors.random(random, 8));
            }
            DenseVectors vectors = store.rows().files().columns()[0].dense();
            AddressSpace.ALL.set(ValueLayout.JAVA_FLOAT, vectors.address(3), Float.NaN);
            AddressSpace.ALL.set(ValueLayout.JAVA_FLOAT, vectors.address(350), Float.MAX_VALUE);
            assertThat(fails(directory.resolve("segment-0-0"), () -> GraphSearchTest.drain(indexer)))
                    .isTrue();
            assertThat(fails(
                            directory.resolve("segment-0-0"),
                            () -> searcher.search(TestVectors.buffer(new float[8]), 0, 5)))
                    .isTrue();
        }
    }

    private static boolean fails(Path path, Runnable read) {
        try {
            read.run();
            return false;
        } catch (VectorsException e) {
            assertThat(e.reason()).isEqualTo(Reason.CORRUPT_FILE);
            assertThat(e).hasMessageContaining(path.toString());
            return true;
        }
    }

    private static void xor(Path path, int offset, int mask) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer value = ByteBuffer.allocate(1);
            channel.read(value, offset);
            channel.write(value.put(0, (byte) (value.get(0) ^ mask)).clear(), offset);
        }
    }
}
