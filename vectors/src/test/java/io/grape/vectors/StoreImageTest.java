package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorShape;
import io.grape.vectors.model.VectorsException;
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
            store.upsert(0, i, i + 1, buffer(i, 1, 2), 0, payload, 0, i % 40);
        }
    }

    @Test
    void anImageReadsTheSameHoweverFarTheStoreHasGone() throws IOException {
        PointStoreConfig config = config(directory.resolve("a"), 3, Metric.DOT);
        try (PointStore store = PointStore.open(config)) {
            fill(store, 0, 150);
            store.delete(0, 3, 2);
            StoreManifest manifest = store.image(777);
            StoreImage image = StoreImage.of(config.directory(), config.shape(), manifest);
            byte[][] then = read(image);
            fill(store, 100, 260);
            store.delete(0, 5, 3);
            assertThat(read(image)).isDeepEqualTo(then);

            // The copied files form a complete store.
            Path copy = Files.createDirectories(directory.resolve("b"));
            for (int file = 0; file < image.fileCount(); file++) {
                Files.write(copy.resolve(image.fileName(file)), then[file]);
            }
            try (PointStore opened = PointStore.open(config(copy, 3, Metric.DOT), manifest, Runnable::run);
                    PointReader reader = opened.newReader()) {
                assertThat(opened.stateHash()).isEqualTo(manifest.stateHash());
                assertThat(opened.size()).isEqualTo(149);
                assertThat(opened.checkpointPosition()).isEqualTo(777);
                assertThat(reader.get(0, 3)).isFalse();
                assertThat(reader.get(0, 5)).isTrue();
                assertThat(reader.get(0, 149)).isTrue();
                assertThat(reader.payloadLength()).isEqualTo(149 % 40);
                assertThat(reader.get(0, 150)).isFalse();
            }
        }
    }

    @Test
    void mostOfASmallStoreIsUnusedButNotTheZerosThatADeletionWillChange() {
        PointStoreConfig config = PointStoreConfig.of(directory, new VectorShape(3, Metric.DOT), 1L << 30);
        try (PointStore store = PointStore.open(config)) {
            fill(store, 0, 150);
            StoreImage before = StoreImage.of(directory, config.shape(), store.image(1));
            for (int id = 0; id < 150; id++) {
                store.delete(0, id, 200);
            }
            byte[][] after = read(StoreImage.of(directory, config.shape(), store.image(2)));

            byte[] zeros = new byte[512];
            for (int file = 0; file < after.length; file++) {
                int unused = 0;
                for (int at = 0; at + zeros.length <= after[file].length; at += zeros.length) {
                    if (before.isUnused(file, at, zeros.length)) {
                        assertThat(Arrays.mismatch(after[file], at, at + zeros.length, zeros, 0, zeros.length))
                                .isNegative();
                        unused += zeros.length;
                    }
                }
                assertThat(unused).isGreaterThan(after[file].length / 10 * 9);
            }
        }
    }

    @Test
    void replicasOfTheSameOperationsHaveTheSameImage() {
        PointStoreConfig a = config(directory.resolve("a"), 3, Metric.DOT);
        PointStoreConfig b = config(directory.resolve("b"), 3, Metric.DOT);
        try (PointStore one = PointStore.open(a);
                PointStore other = PointStore.open(b)) {
            fill(one, 0, 130);
            fill(other, 0, 130);
            StoreManifest at = one.image(1);
            fill(one, 20, 40);
            assertThat(read(StoreImage.of(a.directory(), a.shape(), at)))
                    .isDeepEqualTo(read(StoreImage.of(b.directory(), b.shape(), other.image(1))));
        }
    }

    /** Truncating the file simulates an unreadable disk block. */
    @Test
    void aBlockThatTheDiskDoesNotGiveIsDamageAndNotTheEndOfTheProcess() throws IOException {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = PointStore.open(config)) {
            fill(store, 0, 150);
            StoreImage image = StoreImage.of(config.directory(), config.shape(), store.image(1));
            Path file = directory.resolve(image.fileName(1));
            try (StoreImage.OpenFile open = image.open(1);
                    FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                MemorySegment target = MemorySegment.ofArray(new byte[8]);
                open.read(0, 8, target);
                channel.truncate(0);
                assertThatThrownBy(() -> open.read(0, 8, target))
                        .isInstanceOfSatisfying(
                                VectorsException.class,
                                damage -> assertThat(damage.reason()).isEqualTo(Reason.CORRUPT_FILE))
                        .hasMessageContaining(file + " ends at offset 0");
                channel.truncate(0).write(java.nio.ByteBuffer.allocate(1), image.fileBytes(1) - 1);
            }
        }
    }

    @Test
    void aStoreOpensAtAnyForcedImageAndAppliesTheSameOperationsAgain() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        StoreManifest first;
        StoreManifest second;
        long end;
        try (PointStore store = PointStore.open(config)) {
            fill(store, 0, 70);
            first = store.image(1);
            fill(store, 40, 140);
            store.delete(0, 1, 9);
            second = store.image(2);
            fill(store, 0, 200);
            end = store.stateHash();
        }
        for (StoreManifest at : new StoreManifest[] {second, first}) {
            try (PointStore store = PointStore.open(config, at, Runnable::run);
                    Searcher searcher = store.newSearcher()) {
                assertThat(store.stateHash()).isEqualTo(at.stateHash());
                assertThat(searcher.search(buffer(1, 1, 1), 0, 500)).isEqualTo((int) at.live());
                if (at == first) {
                    fill(store, 40, 140);
                    store.delete(0, 1, 9);
                    assertThat(store.stateHash()).isEqualTo(second.stateHash());
                }
                fill(store, 0, 200);
                assertThat(store.stateHash()).isEqualTo(end);
            }
        }
    }

    @Test
    void whatIsSaidToBeAsBeforeReadsAsBefore() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = PointStore.open(config)) {
            fill(store, 0, 700);
            StoreManifest before = store.image(1);
            byte[][] then = read(StoreImage.of(config.directory(), config.shape(), before));
            fill(store, 650, 900);
            store.delete(0, 5, 3);
            StoreImage image = StoreImage.of(config.directory(), config.shape(), store.image(2));
            byte[][] now = read(image);
            int same = 0;
            for (int file = 0; file < now.length; file++) {
                int earlier = image.fileAt(before, file);
                for (int at = 0; earlier != StoreImage.NEW_FILE && at < now[file].length; at += 8) {
                    if (image.isAsBefore(before, file, at, 8)) {
                        same++;
                        assertThat(Arrays.equals(now[file], at, at + 8, then[earlier], at, at + 8))
                                .as("file %d, offset %d", file, at)
                                .isTrue();
                    }
                }
            }
            assertThat(same * 8L)
                    .isGreaterThan(
                            Arrays.stream(then).mapToLong(file -> file.length).sum() / 2);
        }
    }

    @Test
    void onlyWhatCameSinceAnEarlierMomentIsSentAhead() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = PointStore.open(config)) {
            fill(store, 0, 500);
            StoreManifest first = store.image(1);
            fill(store, 0, 10);
            StoreManifest second = store.image(2);
            StoreImage image = StoreImage.of(config.directory(), config.shape(), second);
            AtomicInteger pieces = new AtomicInteger();

            image.writeAhead(null, bytes -> pieces.incrementAndGet());
            assertThat(pieces.getAndSet(0)).isEqualTo(image.fileCount());
            image.writeAhead(first, bytes -> pieces.incrementAndGet());
            assertThat(pieces.getAndSet(0)).isEqualTo(2);
            image.writeAhead(second, bytes -> pieces.incrementAndGet());
            assertThat(pieces).hasValue(0);
        }
    }

    @Test
    void afterManyRowsTheRestOfTheirSegmentIsSentAheadTooAndEarnsNoPause() {
        VectorShape shape = new VectorShape(256, Metric.DOT);
        UnsafeBuffer vector = new UnsafeBuffer(new byte[shape.vectorBytes()]);
        // A segment holds 8 MiB of vectors, of which 2 MiB are written.
        try (PointStore store = PointStore.open(PointStoreConfig.of(directory, shape, 256L << 20))) {
            for (int i = 0; i < 2_048; i++) {
                store.upsert(0, i, 1, vector, 0, vector, 0, 0);
            }
            List<Integer> pieces = new ArrayList<>();

            StoreImage.of(directory, shape, store.image(1)).writeAhead(null, pieces::add);

            assertThat(pieces).containsExactly(1 << 19, 1 << 19, 1 << 19, 1 << 19, 0, 0, 0);
        }
    }

    @Test
    void pointsAreFoundBeforeAndAfterTheIdMapIsThere() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        StoreManifest image;
        try (PointStore store = PointStore.open(config)) {
            fill(store, 0, 100);
            put(store, 7, 1000, 9, 9, 9);
            store.delete(0, 8, 1);
            image = store.image(1);
        }
        try (PointStore store = PointStore.open(config, image, idMap -> {});
                PointReader reader = store.newReader()) {
            for (int round = 0; round < 2; round++) {
                assertThat(reader.get(0, 7)).isTrue();
                assertThat(reader.version()).isEqualTo(1000);
                assertThat(reader.get(0, 8)).isFalse();
                assertThat(reader.get(0, 5_000)).isFalse();
                // A write blocks until the id map is loaded. Later lookups use the map.
                assertThat(store.delete(0, 5_000, 1)).isFalse();
                assertThat(store.idMapIfReady()).isNotNull();
            }
        }
    }

    private static byte[][] read(StoreImage image) {
        byte[][] files = new byte[image.fileCount()][];
        for (int file = 0; file < files.length; file++) {
            byte[] bytes = new byte[(int) image.fileBytes(file)];
            try (StoreImage.OpenFile open = image.open(file)) {
                // Read in chunks, as snapshot streaming does.
                for (int at = 0; at < bytes.length; at += 4096) {
                    int length = Math.min(4096, bytes.length - at);
                    open.read(at, length, MemorySegment.ofArray(bytes).asSlice(at, length));
                }
            }
            files[file] = bytes;
        }
        assertThat(Arrays.stream(files).mapToInt(file -> file.length).sum()).isPositive();
        return files;
    }
}
