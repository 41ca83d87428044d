package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.ImageReader;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading and opening a point-in-time image of a store's files after further writes. */
class StoreImageTest {
    @TempDir
    Path directory;

    private static void fill(PointStore store, int from, int to) {
        UnsafeBuffer payload = new UnsafeBuffer(new byte[40]);
        for (int i = from; i < to; i++) {
            payload.setMemory(0, 40, (byte) i);
            TestStores.upsert(store, 0, i, i + 1, buffer(i, from, to), 0, payload, 0, i % 40);
        }
    }

    private static long stateHash(StoreManifest manifest) {
        return manifest.pointHash()
                + manifest.columns().stream()
                        .mapToLong(StoreManifest.ColumnState::hash)
                        .sum();
    }

    @Test
    void imageIsUnaffectedByLaterWrites() throws IOException {
        PointStoreConfig config = config(directory.resolve("a"), 3, Metric.DOT);
        try (PointStore store = TestStores.open(config)) {
            fill(store, 0, 150);
            TestStores.remove(store, 0, 3);
            StoreManifest manifest = store.captureManifest(777);
            StoreImage image = new StoreImage(config.directory(), manifest);
            byte[][] originalFiles = read(image);
            fill(store, 100, 260);
            TestStores.remove(store, 0, 5);
            assertThat(read(image)).isDeepEqualTo(originalFiles);

            // The copied files form a complete store.
            Path copy = Files.createDirectories(directory.resolve("b"));
            for (int file = 0; file < image.fileCount(); file++) {
                Files.write(copy.resolve(image.fileName(file)), originalFiles[file]);
            }
            try (PointStore opened = PointStore.open(config(copy, 3, Metric.DOT), manifest, Runnable::run);
                    PointReader reader = new PointReader(opened.newView())) {
                assertThat(opened.stateHash()).isEqualTo(stateHash(manifest));
                assertThat(opened.size()).isEqualTo(149);
                assertThat(reader.get(0, 3)).isFalse();
                assertThat(reader.get(0, 5)).isTrue();
                assertThat(reader.get(0, 149)).isTrue();
                assertThat(reader.row().length(Row.PAYLOAD)).isEqualTo(149 % 40);
                assertThat(reader.get(0, 150)).isFalse();
            }
        }
    }

    @Test
    void unusedRangesCoverMostOfSmallStoreButExcludeDeletionFields() {
        PointStoreConfig config = new PointStoreConfig(
                directory,
                List.of(Column.dense(0, 3, Metric.DOT)),
                new StoreManifest.Sizes(1 << 17, 16 << 20, Integer.MAX_VALUE),
                1L << 30,
                1024,
                _ -> Long.MAX_VALUE,
                _ -> {});
        try (PointStore store = TestStores.open(config)) {
            fill(store, 0, 150);
            StoreImage before = new StoreImage(directory, store.captureManifest(1));
            for (int id = 0; id < 150; id++) {
                TestStores.remove(store, 0, id);
            }
            byte[][] after = read(new StoreImage(directory, store.captureManifest(2)));

            byte[] zeros = new byte[512];
            for (int file = 0; file < after.length; file++) {
                int unused = 0;
                for (int offset = 0; offset + zeros.length <= after[file].length; offset += zeros.length) {
                    if (before.isUnused(file, offset, zeros.length)) {
                        assertThat(Arrays.mismatch(after[file], offset, offset + zeros.length, zeros, 0, zeros.length))
                                .isNegative();
                        unused += zeros.length;
                    }
                }
                assertThat(unused).isGreaterThan(after[file].length / 10 * 9);
            }
        }
    }

    @Test
    void replicasWithSameOperationsHaveIdenticalImages() {
        PointStoreConfig configA = config(directory.resolve("a"), 3, Metric.DOT);
        PointStoreConfig configB = config(directory.resolve("b"), 3, Metric.DOT);
        try (PointStore storeA = TestStores.open(configA);
                PointStore storeB = TestStores.open(configB)) {
            fill(storeA, 0, 130);
            fill(storeB, 0, 130);
            StoreManifest manifest = storeA.captureManifest(1);
            fill(storeA, 20, 40);
            assertThat(read(new StoreImage(configA.directory(), manifest)))
                    .isDeepEqualTo(read(new StoreImage(configB.directory(), storeB.captureManifest(1))));
        }
    }

    /** Truncating the file simulates an unreadable disk block. */
    @Test
    void unreadableBlockIsReportedAsCorruptionWithoutCrashing() throws IOException {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = TestStores.open(config)) {
            fill(store, 0, 150);
            StoreImage image = new StoreImage(config.directory(), store.captureManifest(1));
            Path file = directory.resolve(image.fileName(1));
            try (ImageReader openFile = image.open(1);
                    FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                MemorySegment target = MemorySegment.ofArray(new byte[8]);
                openFile.read(0, 8, target);
                channel.truncate(0);
                assertThatThrownBy(() -> openFile.read(0, 8, target))
                        .isInstanceOfSatisfying(
                                VectorsException.class,
                                failure -> assertThat(failure.reason()).isEqualTo(Reason.CORRUPT_FILE))
                        .hasMessageContaining(file + " ends at offset 0");
                channel.truncate(0).write(java.nio.ByteBuffer.allocate(1), image.fileBytes(1) - 1);
            }
        }
    }

    @Test
    void storeReopensAtEarlierImageAndReplaysToSameState() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        StoreManifest first;
        StoreManifest second;
        long finalHash;
        try (PointStore store = TestStores.open(config)) {
            fill(store, 0, 70);
            first = store.captureManifest(1);
            fill(store, 40, 140);
            TestStores.remove(store, 0, 1);
            second = store.captureManifest(2);
            fill(store, 0, 200);
            finalHash = store.stateHash();
        }
        for (StoreManifest manifest : new StoreManifest[] {second, first}) {
            try (PointStore store = PointStore.open(config, manifest, Runnable::run);
                    TestSearcher searcher = new TestSearcher(store)) {
                assertThat(store.stateHash()).isEqualTo(stateHash(manifest));
                assertThat(searcher.search(buffer(1, 1, 1), 0, 500)).isEqualTo((int) manifest.liveCount());
                if (manifest == first) {
                    fill(store, 40, 140);
                    TestStores.remove(store, 0, 1);
                    assertThat(store.stateHash()).isEqualTo(stateHash(second));
                }
                fill(store, 0, 200);
                assertThat(store.stateHash()).isEqualTo(finalHash);
            }
        }
    }

    @Test
    void rangesReportedUnchangedAreIdentical() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = TestStores.open(config)) {
            fill(store, 0, 700);
            StoreManifest before = store.captureManifest(1);
            byte[][] originalFiles = read(new StoreImage(config.directory(), before));
            fill(store, 650, 900);
            TestStores.remove(store, 0, 5);
            StoreImage image = new StoreImage(config.directory(), store.captureManifest(2));
            byte[][] currentFiles = read(image);
            int unchangedWords = 0;
            for (int file = 0; file < currentFiles.length; file++) {
                int previousFile = image.indexIn(new StoreImage(directory, before), file);
                for (int offset = 0;
                        previousFile != StoreImage.NEW_FILE && offset < currentFiles[file].length;
                        offset += 8) {
                    if (image.isUnchangedSince(new StoreImage(directory, before), file, offset, 8)) {
                        unchangedWords++;
                        assertThat(Arrays.equals(
                                        currentFiles[file],
                                        offset,
                                        offset + 8,
                                        originalFiles[previousFile],
                                        offset,
                                        offset + 8))
                                .as("file %d, offset %d", file, offset)
                                .isTrue();
                    }
                }
            }
            assertThat(unchangedWords * 8L)
                    .isGreaterThan(Arrays.stream(originalFiles)
                                    .mapToLong(file -> file.length)
                                    .sum()
                            / 2);
        }
    }

    @Test
    void writebackCoversOnlyDataAddedSincePreviousImage() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = TestStores.open(config)) {
            fill(store, 0, 500);
            StoreManifest first = store.captureManifest(1);
            fill(store, 0, 10);
            StoreManifest second = store.captureManifest(2);
            StoreImage image = new StoreImage(config.directory(), second);
            AtomicInteger chunks = new AtomicInteger();

            image.syncIncrementally(null, bytes -> chunks.incrementAndGet());
            assertThat(chunks.getAndSet(0))
                    .as("8 files of checksums, vectors and rows, 1 of deletions and payloads")
                    .isEqualTo(3 * 8 + 2);
            image.syncIncrementally(new StoreImage(directory, first), bytes -> chunks.incrementAndGet());
            assertThat(chunks.getAndSet(0)).isEqualTo(5);
            image.syncIncrementally(new StoreImage(directory, second), bytes -> chunks.incrementAndGet());
            assertThat(chunks).hasValue(0);
        }
    }

    @Test
    void writebackAfterLargeAppendCoversRestOfSegmentUnthrottled() {
        List<Column> params = List.of(Column.dense(0, 256, Metric.DOT));
        UnsafeBuffer vector = new UnsafeBuffer(new byte[params.getFirst().vectorBytes()]);
        // A segment holds 16 MiB of vectors, of which 2 MiB are written.
        try (PointStore store = TestStores.open(new PointStoreConfig(
                directory,
                params,
                new StoreManifest.Sizes(1 << 15, 4 << 20, Integer.MAX_VALUE),
                256L << 20,
                1024,
                _ -> Long.MAX_VALUE,
                _ -> {}))) {
            for (int i = 0; i < 2_048; i++) {
                TestStores.upsert(store, 0, i, 1, vector, 0, vector, 0, 0);
            }
            List<Integer> chunks = new ArrayList<>();

            new StoreImage(directory, store.captureManifest(1)).syncIncrementally(null, chunks::add);

            assertThat(chunks)
                    .containsExactly(2_048 * 8, 1 << 19, 1 << 19, 1 << 19, 1 << 19, 0, 0, 0, 0, 0, 0, 0, 2_048 * 64);
        }
    }

    @Test
    void lookupsWorkBeforeAndAfterIdMapIsLoaded() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        StoreManifest image;
        try (PointStore store = TestStores.open(config)) {
            fill(store, 0, 100);
            put(store, 7, 1000, 9, 9, 9);
            TestStores.remove(store, 0, 8);
            image = store.captureManifest(1);
        }
        try (PointStore store = PointStore.open(config, image, idMap -> {});
                PointReader reader = new PointReader(store.newView())) {
            for (int round = 0; round < 2; round++) {
                assertThat(reader.get(0, 7)).isTrue();
                assertThat(reader.row().version()).isEqualTo(1000);
                assertThat(reader.get(0, 8)).isFalse();
                assertThat(reader.get(0, 5_000)).isFalse();
                // A write blocks until the id map is loaded. Later lookups use the map.
                assertThat(TestStores.remove(store, 0, 5_000)).isFalse();
                assertThat(store.idMapIfReady()).isNotNull();
            }
        }
    }

    private static byte[][] read(StoreImage image) {
        byte[][] files = new byte[image.fileCount()][];
        for (int file = 0; file < files.length; file++) {
            byte[] bytes = new byte[(int) image.fileBytes(file)];
            try (ImageReader openFile = image.open(file)) {
                // Read in chunks, as snapshot streaming does.
                for (int offset = 0; offset < bytes.length; offset += 4096) {
                    int length = Math.min(4096, bytes.length - offset);
                    openFile.read(offset, length, MemorySegment.ofArray(bytes).asSlice(offset, length));
                }
            }
            files[file] = bytes;
        }
        assertThat(Arrays.stream(files).mapToInt(file -> file.length).sum()).isPositive();
        return files;
    }
}
