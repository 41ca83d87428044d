package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.AddressSpace;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreManifest;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks compaction with interleaved writes against a reference map. */
class StoreCompactionTest {
    private static final int DIMENSION = 3;
    private static final int IDS = 60;

    @TempDir
    Path directory;

    /** Version of each live point by id. The vector and payload are derived from the version. */
    private final TreeMap<Long, Long> expected = new TreeMap<>();

    private long version;

    private PointStore openTarget(PointStore source, String name) {
        PointStoreConfig config = config(directory.resolve(name), DIMENSION, Metric.EUCLIDEAN);
        return PointStore.open(config, StoreCompaction.targetManifest(source), Runnable::run);
    }

    /** Upserts or deletes a random point. */
    private void write(PointStore store, Random random) {
        long id = random.nextInt(IDS);
        if (random.nextInt(4) == 0) {
            TestStores.remove(store, 0, id);
            expected.remove(id);
        } else {
            byte[] payload = payload(++version);
            TestStores.upsert(
                    store, 0, id, version, buffer(vector(version)), 0, new UnsafeBuffer(payload), 0, payload.length);
            expected.put(id, version);
        }
    }

    private static float[] vector(long version) {
        return new float[] {version, -version, 1};
    }

    private static byte[] payload(long version) {
        return version % 3 == 0 ? new byte[0] : ("payload " + version).getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    @Tag("extended")
    void targetHoldsAllLivePointsDespiteInterleavedWrites() {
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            expected.clear();
            try (PointStore source =
                            TestStores.open(config(directory.resolve("from" + seed), DIMENSION, Metric.EUCLIDEAN));
                    PointStore target = compactWithInterleavedWrites(source, "into" + seed, random)) {
                assertThat(target.stateHash()).isEqualTo(source.stateHash());
                assertContents(target, expected);
                // The target now replaces the source and receives the writes.
                for (int i = 0; i < 100; i++) {
                    write(target, random);
                }
                assertContents(target, expected);
                TestStores.checkpoint(target, 7);
            }
            try (PointStore reopened =
                    TestStores.open(config(directory.resolve("into" + seed), DIMENSION, Metric.EUCLIDEAN))) {
                assertContents(reopened, expected);
            }
        }
    }

    private PointStore compactWithInterleavedWrites(PointStore source, String name, Random random) {
        for (int i = 0; i < 400; i++) {
            write(source, random);
        }
        long expiredSequence = StoreCompaction.startSequence(source) - 1;
        PointStore target = openTarget(source, name);
        StoreCompaction compaction = new StoreCompaction(source, target, false);
        TreeMap<Long, Long> expectedAtSnapshot = new TreeMap<>(expected);
        long snapshotSequence = StoreCompaction.startSequence(source);
        while (!compaction.copy(1 + random.nextInt(8 * StoreCompaction.COPY_COST))) {
            for (int i = random.nextInt(5); i > 0; i--) {
                write(source, random);
                if (random.nextInt(50) == 0) {
                    expectedAtSnapshot = new TreeMap<>(expected);
                    snapshotSequence = StoreCompaction.startSequence(source);
                }
            }
        }
        compaction.finish();
        assertThat(target.rowCount()).isLessThan(source.rowCount());
        try (StoreView view = target.newView().begin()) {
            assertThat(view.rewindTo(expiredSequence)).isFalse();
            assertThat(view.rewindTo(snapshotSequence)).isTrue();
            TreeMap<Long, Long> seen = new TreeMap<>();
            IntStream.range(0, view.rowCount())
                    .filter(view::isLive)
                    .forEach(row -> seen.put(view.idLow(row), view.version(row)));
            assertThat(seen).as("snapshot taken during compaction").isEqualTo(expectedAtSnapshot);
        }
        return target;
    }

    private static void assertContents(PointStore store, Map<Long, Long> points) {
        assertThat(store.size()).isEqualTo(points.size());
        try (PointReader reader = new PointReader(store.newView())) {
            for (long id = 0; id < IDS; id++) {
                Long expectedVersion = points.get(id);
                assertThat(reader.get(0, id)).as("point %d", id).isEqualTo(expectedVersion != null);
                if (expectedVersion != null) {
                    assertThat(reader.row().version()).isEqualTo(expectedVersion);
                    assertThat(reader.row().dense(store.columns().getFirst())).isEqualTo(vector(expectedVersion));
                    assertThat(reader.row().payload()).isEqualTo(payload(expectedVersion));
                }
            }
        }
    }

    @Test
    void fullTargetFailsCompactionButNotWrites() {
        try (PointStore source = TestStores.open(config(directory.resolve("from"), DIMENSION, Metric.EUCLIDEAN))) {
            TestVectors.put(source, 1, 1, 1, 2, 3);
            PointStoreConfig full = config(directory.resolve("into"), DIMENSION, Metric.EUCLIDEAN, 1);
            StoreManifest empty = StoreCompaction.targetManifest(source);
            try (PointStore target = PointStore.open(full, empty, task -> {})) {
                StoreCompaction compaction = new StoreCompaction(source, target, false);
                TestVectors.put(source, 1, 2, 1, 2, 3);

                assertThatThrownBy(() -> compaction.copy(7 * StoreCompaction.COPY_COST))
                        .isInstanceOf(VectorsException.class);
            }
        }
    }

    @Test
    void corruptRowFailsVerification() {
        try (PointStore source = TestStores.open(config(directory.resolve("from"), DIMENSION, Metric.EUCLIDEAN));
                PointStore target = openTarget(source, "into")) {
            StoreCompaction compaction = new StoreCompaction(source, target, false);
            TestVectors.put(source, 1, 1, 1, 2, 3);
            AddressSpace.ALL.set(
                    ValueLayout.JAVA_BYTE,
                    source.rows().files().columns()[0].dense().address(0),
                    (byte) 1);
            assertThatThrownBy(() -> compaction.copy(StoreCompaction.COPY_COST))
                    .isInstanceOfSatisfying(
                            VectorsException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(Reason.CORRUPT_FILE));
        }
    }

    @Test
    void compactionRequiresTwoThirdsDeletedAndMinimumRowCount() {
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN))) {
            for (int i = 0; i < 30; i++) {
                TestVectors.put(store, i % 10, i, i, 2, 3);
            }
            assertThat(StoreCompaction.shouldCompact(store, 20)).isTrue();
            assertThat(StoreCompaction.shouldCompact(store, 21)).isFalse();
            TestVectors.put(store, 10, 1, 1, 2, 3);
            assertThat(StoreCompaction.shouldCompact(store, 20)).isFalse();
        }
    }

    @Test
    void nonEmptyTargetIsRejected() {
        try (PointStore source = TestStores.open(config(directory.resolve("from"), DIMENSION, Metric.EUCLIDEAN));
                PointStore target = openTarget(source, "into")) {
            TestVectors.put(target, 1, 1, 1, 2, 3);
            assertThatThrownBy(() -> new StoreCompaction(source, target, false))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
