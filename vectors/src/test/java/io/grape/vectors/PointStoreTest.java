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
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PointStoreTest {
    @TempDir
    Path directory;

    @Test
    void searchOrdersByDistanceThenUnsignedId() {
        try (PointStore store = TestStores.open(config(directory, 2, Metric.EUCLIDEAN));
                TestSearcher searcher = new TestSearcher(store)) {
            put(store, -1, 1, 3, 0);
            put(store, 7, 1, 3, 0);
            put(store, 5, 1, 1, 0);
            assertThat(searcher.search(buffer(0, 0), 0, 10)).isEqualTo(3);
            assertThat(searcher.idLow(0)).isEqualTo(5);
            assertThat(searcher.idLow(1)).isEqualTo(7);
            assertThat(searcher.idLow(2)).isEqualTo(-1);
            assertThat(searcher.score(0)).isEqualTo(1f);
            assertThat(searcher.score(1)).isEqualTo(3f);
            assertThat(searcher.scannedRows()).isEqualTo(3);
            assertThat(searcher.search(buffer(0, 0), 0, 2)).isEqualTo(2);
            assertThat(searcher.idLow(1)).isEqualTo(7);
            assertThatThrownBy(() -> searcher.score(2)).isInstanceOf(IndexOutOfBoundsException.class);
        }
    }

    @Test
    void upsertOverwritesAndDeleteRemovesPoint() {
        try (PointStore store = TestStores.open(config(directory, 2, Metric.DOT));
                TestSearcher searcher = new TestSearcher(store)) {
            put(store, 1, 10, 1, 1);
            put(store, 1, 11, 2, 2);
            assertThat(store.size()).isEqualTo(1);
            assertThat(searcher.search(buffer(1, 1), 0, 5)).isEqualTo(1);
            assertThat(searcher.version(0)).isEqualTo(11);
            assertThat(searcher.score(0)).isEqualTo(4f);
            assertThat(TestStores.remove(store, 0, 1)).isTrue();
            assertThat(TestStores.remove(store, 0, 1)).isFalse();
            assertThat(searcher.search(buffer(1, 1), 0, 5)).isZero();
            assertThat(store.size()).isZero();
            assertThat(store.stateHash()).isZero();
            assertThat(store.deletedRows()).isEqualTo(2);
        }
    }

    @Test
    void getReturnsVectorPayloadAndVersionAsWritten() {
        byte[] bytes = new byte[Row.MAX_VALUE_BYTES];
        new Random(3).nextBytes(bytes);
        UnsafeBuffer payload = new UnsafeBuffer(bytes);
        UnsafeBuffer vector = buffer(0, 0.1f, -0f, 1e-40f, 3.5f);
        try (PointStore store = TestStores.open(config(directory, 4, Metric.DOT));
                PointReader reader = new PointReader(store.newView())) {
            for (int length : new int[] {0, 1, 7, 4096, bytes.length, bytes.length, 5}) {
                TestStores.upsert(store, 9, length, 42, vector, Float.BYTES, payload, bytes.length - length, length);
                assertThat(reader.get(9, length)).isTrue();
                assertThat(reader.row().version()).isEqualTo(42);
                assertThat(reader.row().dense(store.columns().getFirst())).containsExactly(0.1f, -0f, 1e-40f, 3.5f);
                assertThat(Arrays.mismatch(
                                reader.row().payload(), Arrays.copyOfRange(bytes, bytes.length - length, bytes.length)))
                        .isNegative();
            }
            assertThat(reader.get(9, 8)).isFalse();
            assertThat(directory.resolve("payload-1")).exists();
        }
    }

    @Test
    void invalidInputIsRejectedWithoutSideEffects() {
        try (PointStore store = TestStores.open(config(directory, 2, Metric.COSINE));
                TestSearcher searcher = new TestSearcher(store)) {
            put(store, 1, 1, 1, 0);
            assertRejected(Reason.INVALID_VECTOR, () -> put(store, 2, 1, Float.NaN, 0));
            assertRejected(Reason.INVALID_VECTOR, () -> put(store, 2, 1, Float.POSITIVE_INFINITY, 0));
            assertRejected(Reason.INVALID_VECTOR, () -> put(store, 2, 1, 3e38f, 0));

            assertRejected(
                    Reason.PAYLOAD_TOO_LARGE, () -> store.put(new Row().putPayload(new byte[Row.MAX_VALUE_BYTES + 1])));
            assertRejected(Reason.INVALID_K, () -> searcher.search(buffer(1, 1), 0, 0));
            assertRejected(Reason.INVALID_K, () -> searcher.search(buffer(1, 1), 0, Searcher.MAX_K + 1));
            assertRejected(Reason.INVALID_VECTOR, () -> searcher.search(buffer(0, Float.NaN), 0, 1));
            assertThat(store.size()).isEqualTo(1);
            assertThat(store.sequence()).isEqualTo(1);
        }
    }

    @Test
    void outOfRangeDimensionOrConfigIsRejected() {
        assertRejected(Reason.INVALID_SHAPE, () -> Column.dense(0, 0, Metric.DOT));
        assertRejected(Reason.INVALID_SHAPE, () -> Column.dense(0, 65_537, Metric.DOT));
        List<Column> params = List.of(Column.dense(0, 4096, Metric.DOT));
        assertThat(PointStoreConfig.of(directory, params, 1).sizes().segmentRows())
                .isEqualTo(1024);
        assertRejected(
                Reason.INVALID_CONFIG,
                () -> new PointStoreConfig(
                                directory,
                                params,
                                new StoreManifest.Sizes(17, 1 << 20, Integer.MAX_VALUE),
                                1,
                                64,
                                p -> 0,
                                _ -> {})
                        .sizes());
        assertRejected(
                Reason.INVALID_CONFIG,
                () -> new PointStoreConfig(
                                directory,
                                params,
                                new StoreManifest.Sizes(16, 1, Integer.MAX_VALUE),
                                1,
                                64,
                                p -> 0,
                                _ -> {})
                        .sizes());
        assertRejected(
                Reason.INVALID_CONFIG,
                () -> new PointStoreConfig(
                                directory,
                                params,
                                new StoreManifest.Sizes(16, 1 << 20, Integer.MAX_VALUE),
                                0,
                                64,
                                p -> 0,
                                _ -> {})
                        .sizes());
    }

    @Test
    void reopenRestoresLastCheckpointExactly() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        long hashAtCheckpoint;
        try (PointStore store = TestStores.open(config)) {
            for (int i = 0; i < 200; i++) {
                put(store, i, 1, i, 1, 2);
            }
            TestStores.remove(store, 0, 3);
            TestStores.checkpoint(store, 777);
            hashAtCheckpoint = store.stateHash();
            put(store, 4, 3, 9, 9, 9);
            TestStores.remove(store, 0, 5);
            put(store, 1000, 3, 1, 1, 1);
        }
        for (int round = 0; round < 2; round++) {
            try (PointStore store = TestStores.open(config);
                    PointReader reader = new PointReader(store.newView());
                    TestSearcher searcher = new TestSearcher(store)) {
                assertThat(TestStores.checkpointPosition(store)).isEqualTo(777);
                assertThat(store.size()).isEqualTo(199);
                assertThat(store.stateHash()).isEqualTo(hashAtCheckpoint);
                assertThat(reader.get(0, 3)).isFalse();
                assertThat(reader.get(0, 4)).isTrue();
                assertThat(reader.row().version()).isEqualTo(1);
                assertThat(reader.get(0, 5)).isTrue();
                assertThat(reader.get(0, 1000)).isFalse();
                assertThat(searcher.search(buffer(1, 1, 1), 0, 500)).isEqualTo(199);
                put(store, 2000, 4, 1, 1, 1);
                if (round == 1) {
                    TestStores.checkpoint(store, 800);
                }
            }
        }
        try (PointStore store = TestStores.open(config);
                PointReader reader = new PointReader(store.newView())) {
            assertThat(store.size()).isEqualTo(200);
            assertThat(reader.get(0, 2000)).isTrue();
        }
    }

    @Test
    void filesCreatedAfterCheckpointAreDeletedOnOpen() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = TestStores.open(config)) {
            for (int i = 0; i < 200; i++) {
                TestStores.upsert(store, 0, i, 1, buffer(i, 1, 2), 0, new UnsafeBuffer(new byte[9]), 0, 9);
            }
        }
        try (PointStore store = TestStores.open(config)) {
            assertThat(store.size()).isZero();
            assertThat(directory.resolve("segment-0-0")).doesNotExist();
            assertThat(directory.resolve("payload-0")).doesNotExist();
            put(store, 1, 1, 1, 1, 1);
            assertThat(store.size()).isEqualTo(1);
        }
    }

    @Test
    void corruptFileIsRejectedAndNamedInError() throws IOException {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = TestStores.open(config)) {
            TestStores.upsert(store, 0, 1, 1, buffer(1, 1, 2), 0, new UnsafeBuffer(new byte[9]), 0, 9);
            TestStores.checkpoint(store, 1);
        }
        for (String name : new String[] {"segment-0-0", "rows-0", "payload-0", "manifest"}) {
            Path file = directory.resolve(name);
            byte[] intact = Files.readAllBytes(file);
            overwrite(file, 0, (byte) 'X');
            assertThatThrownBy(() -> TestStores.open(config)).hasMessageContaining(name);
            assertRejected(Reason.CORRUPT_FILE, () -> TestStores.open(config));
            Files.write(file, intact);
            overwrite(file, 40, (byte) 0x55);
            assertRejected(Reason.CORRUPT_FILE, () -> TestStores.open(config));
            Files.write(file, java.util.Arrays.copyOf(intact, intact.length - 3));
            assertRejected(Reason.CORRUPT_FILE, () -> TestStores.open(config));
            if (!name.equals("manifest")) {
                Files.delete(file);
                assertRejected(Reason.CORRUPT_FILE, () -> TestStores.open(config));
            }
            Files.write(file, intact);
        }
        try (PointStore store = TestStores.open(config)) {
            assertThat(store.size()).isEqualTo(1);
        }
    }

    @Test
    void mismatchedColumnIsRejected() {
        try (PointStore store = TestStores.open(config(directory, 3, Metric.DOT))) {
            put(store, 1, 1, 1, 2, 3);
            TestStores.checkpoint(store, 1);
        }
        assertRejected(Reason.SHAPE_MISMATCH, () -> TestStores.open(config(directory, 3, Metric.COSINE)));
        assertRejected(Reason.SHAPE_MISMATCH, () -> TestStores.open(config(directory, 40, Metric.DOT)));
    }

    @Test
    void directoryCannotBeOpenedTwice() {
        PointStoreConfig config = config(directory, 3, Metric.DOT);
        try (PointStore store = TestStores.open(config)) {
            assertRejected(Reason.STORE_LOCKED, () -> TestStores.open(config));
            assertThat(store.size()).isZero();
        }
    }

    @Test
    void writeOverBudgetIsRejectedAndStoreStaysUsable() {
        long budget = 200_000;
        try (PointStore store = TestStores.open(config(directory, 256, Metric.DOT, budget));
                TestSearcher searcher = new TestSearcher(store)) {
            float[] vector = new float[256];
            int stored = 0;
            boolean admitted = true;
            try {
                for (; stored < 10_000; stored++) {
                    admitted = store.hasCapacityFor(1, 0);
                    put(store, stored, 1, vector);
                }
            } catch (VectorsException e) {
                assertThat(e.reason()).isEqualTo(Reason.BUDGET_EXCEEDED);
            }
            assertThat(stored).isBetween(1, 9_999);
            assertThat(admitted).isFalse();
            assertThat(store.size()).isEqualTo(stored);
            assertThat(store.fileBytes()).isLessThanOrEqualTo(budget);
            assertThat(searcher.search(buffer(vector), 0, 100)).isEqualTo(Math.min(100, stored));
            assertThat(TestStores.remove(store, 0, 0)).isTrue();
        }
    }

    @Test
    void fullDiskIsDetectedBeforeFileCreation() {
        PointStoreConfig unconstrained = config(directory, 3, Metric.DOT);
        long[] freeBytes = {Long.MAX_VALUE};
        PointStoreConfig config = new PointStoreConfig(
                directory,
                unconstrained.columns(),
                new StoreManifest.Sizes(64, 1 << 17, Integer.MAX_VALUE),
                1L << 28,
                64,
                path -> freeBytes[0],
                _ -> {});
        try (PointStore store = TestStores.open(config)) {
            freeBytes[0] = 100;
            assertRejected(Reason.DISK_FULL, () -> put(store, 1, 1, 1, 2, 3));
            assertThat(directory.resolve("segment-0-0")).doesNotExist();
            freeBytes[0] = Long.MAX_VALUE;
            put(store, 1, 1, 1, 2, 3);
            assertThat(store.size()).isEqualTo(1);
        }
    }

    @Test
    void closedStoreThrowsInsteadOfAccessingUnmappedMemory() {
        PointStore store = TestStores.open(config(directory, 3, Metric.DOT));
        put(store, 1, 1, 1, 2, 3);
        TestSearcher searcher = new TestSearcher(store);
        PointReader reader = new PointReader(store.newView());
        store.close();
        store.close();
        assertRejected(Reason.STORE_CLOSED, () -> searcher.search(buffer(1, 2, 3), 0, 1));
        assertRejected(Reason.STORE_CLOSED, () -> reader.get(0, 1));
        assertRejected(Reason.STORE_CLOSED, () -> put(store, 1, 1, 1, 2, 3));
        searcher.close();
        searcher.close();
        reader.close();
    }

    @Test
    void stateHashDependsOnContentsNotHistory() {
        try (PointStore first = TestStores.open(config(directory.resolve("a"), 2, Metric.DOT));
                PointStore second = TestStores.open(config(directory.resolve("b"), 2, Metric.DOT))) {
            put(first, 1, 1, 1, 1);
            put(first, 2, 2, 2, 2);
            put(second, 2, 1, 9, 9);
            put(second, 3, 1, 9, 9);
            put(second, 2, 2, 2, 2);
            put(second, 1, 1, 1, 1);
            assertThat(second.stateHash()).isNotEqualTo(first.stateHash());
            TestStores.remove(second, 0, 3);
            assertThat(second.stateHash()).isEqualTo(first.stateHash());
            put(second, 1, 2, 1, 1);
            assertThat(second.stateHash()).isNotEqualTo(first.stateHash());
        }
    }

    private static void overwrite(Path file, long offset, byte value) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {value}), offset);
        }
    }

    private static void assertRejected(Reason reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        VectorsException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
