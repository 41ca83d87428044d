package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.Segment;
import io.grape.vectors.segment.StoreManifest;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks compaction with interleaved writes against a reference map. */
class StoreRenewalTest {
    private static final int DIMENSION = 3;
    private static final int IDS = 60;

    @TempDir
    Path directory;

    /** Version of each live point by id. The vector and payload are derived from the version. */
    private final TreeMap<Long, Long> expected = new TreeMap<>();

    private long version;

    private PointStore copyOf(PointStore from, String name) {
        PointStoreConfig config = config(directory.resolve(name), DIMENSION, Metric.EUCLIDEAN);
        return PointStore.open(config, StoreManifest.empty(config.sizes(0), StoreRenewal.begun(from)), Runnable::run);
    }

    /** Upserts or deletes a random point and returns its id. */
    private long write(PointStore store, Random random) {
        long id = random.nextInt(IDS);
        if (random.nextInt(4) == 0) {
            store.delete(0, id, ++version);
            expected.remove(id);
        } else {
            byte[] payload = payload(++version);
            store.upsert(0, id, version, buffer(vector(version)), 0, new UnsafeBuffer(payload), 0, payload.length);
            expected.put(id, version);
        }
        return id;
    }

    private static float[] vector(long version) {
        return new float[] {version, -version, 1};
    }

    private static byte[] payload(long version) {
        return version % 3 == 0 ? new byte[0] : ("payload " + version).getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void theCopyHoldsWhatLivesWhateverIsWrittenMeanwhile() {
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            expected.clear();
            try (PointStore from =
                            PointStore.open(config(directory.resolve("from" + seed), DIMENSION, Metric.EUCLIDEAN));
                    PointStore into = renewed(from, "into" + seed, random)) {
                assertThat(into.stateHash()).isEqualTo(from.stateHash());
                assertHolds(into, expected);
                // The target now replaces the source and receives the writes.
                for (int i = 0; i < 100; i++) {
                    write(into, random);
                }
                assertHolds(into, expected);
                into.checkpoint(7);
            }
            try (PointStore again =
                    PointStore.open(config(directory.resolve("into" + seed), DIMENSION, Metric.EUCLIDEAN))) {
                assertHolds(again, expected);
            }
        }
    }

    private PointStore renewed(PointStore from, String name, Random random) {
        for (int i = 0; i < 400; i++) {
            write(from, random);
        }
        long tooEarly = StoreRenewal.begun(from) - 1;
        PointStore into = copyOf(from, name);
        StoreRenewal renewal = new StoreRenewal(from, into);
        TreeMap<Long, Long> atMoment = new TreeMap<>(expected);
        long moment = StoreRenewal.begun(from);
        while (!renewal.copy(1 + random.nextInt(4 * StoreRenewal.COPY_COST))) {
            for (int i = random.nextInt(5); i > 0; i--) {
                renewal.ended(0, write(from, random));
                if (random.nextInt(50) == 0) {
                    atMoment = new TreeMap<>(expected);
                    moment = StoreRenewal.begun(from);
                }
            }
        }
        renewal.finish();
        assertThat(into.rowCount()).isLessThan(from.rowCount());
        try (PointScanner scanner = new PointScanner(into)) {
            assertThat(scanner.scan(true, 0, 0, IDS, tooEarly)).isEqualTo(PointScanner.OVER);
            scanner.finish();
            int found = scanner.scan(true, 0, 0, IDS, moment);
            TreeMap<Long, Long> seen = new TreeMap<>();
            for (int i = 0; i < found; i++) {
                seen.put(scanner.idLeast(i), scanner.version(i));
            }
            scanner.finish();
            assertThat(seen).as("snapshot taken during compaction").isEqualTo(atMoment);
        }
        return into;
    }

    private static void assertHolds(PointStore store, Map<Long, Long> points) {
        assertThat(store.size()).isEqualTo(points.size());
        try (PointReader reader = store.newReader()) {
            for (long id = 0; id < IDS; id++) {
                Long there = points.get(id);
                assertThat(reader.get(0, id)).as("point %d", id).isEqualTo(there != null);
                if (there != null) {
                    assertThat(reader.version()).isEqualTo(there);
                    assertThat(reader.vector().getFloat(0)).isEqualTo((float) there);
                    byte[] payload = new byte[reader.payloadLength()];
                    reader.payload().getBytes(0, payload);
                    assertThat(payload).isEqualTo(payload(there));
                }
            }
        }
    }

    @Test
    void aPointThatEndsNeedsNoRoomInTheCopy() {
        try (PointStore from = PointStore.open(config(directory.resolve("from"), DIMENSION, Metric.EUCLIDEAN))) {
            TestVectors.put(from, 1, 1, 1, 2, 3);
            PointStoreConfig full = config(directory.resolve("into"), DIMENSION, Metric.EUCLIDEAN, 1);
            StoreManifest empty = StoreManifest.empty(full.sizes(0), StoreRenewal.begun(from));
            try (PointStore into = PointStore.open(full, empty, later -> {})) {
                StoreRenewal renewal = new StoreRenewal(from, into);
                TestVectors.put(from, 1, 2, 1, 2, 3);
                renewal.ended(0, 1);
                assertThatThrownBy(() -> renewal.copy(7 * StoreRenewal.COPY_COST))
                        .isInstanceOf(VectorsException.class);
            }
        }
    }

    @Test
    void aCopyOfADamagedRowIsNotAccepted() {
        try (PointStore from = PointStore.open(config(directory.resolve("from"), DIMENSION, Metric.EUCLIDEAN));
                PointStore into = copyOf(from, "into")) {
            StoreRenewal renewal = new StoreRenewal(from, into);
            TestVectors.put(from, 1, 1, 1, 2, 3);
            Segment segment = from.rows().segmentsAcquire()[0];
            segment.memory().set(ValueLayout.JAVA_BYTE, segment.vectorOffset(0), (byte) 1);
            assertThat(renewal.copy(7 * StoreRenewal.COPY_COST)).isTrue();
            assertThatThrownBy(renewal::finish)
                    .isInstanceOfSatisfying(
                            VectorsException.class,
                            damage -> assertThat(damage.reason()).isEqualTo(Reason.CORRUPT_FILE));
        }
    }

    @Test
    void itIsWorthItWhereTwoOfThreeRowsAreDeadAndTheyAreMany() {
        try (PointStore store = PointStore.open(config(directory, DIMENSION, Metric.EUCLIDEAN))) {
            for (int i = 0; i < 30; i++) {
                TestVectors.put(store, i % 10, i, 1, 2, 3);
            }
            assertThat(StoreRenewal.isWorthIt(store, 20)).isTrue();
            assertThat(StoreRenewal.isWorthIt(store, 21)).isFalse();
            TestVectors.put(store, 10, 1, 1, 2, 3);
            assertThat(StoreRenewal.isWorthIt(store, 20)).isFalse();
        }
    }

    @Test
    void aStoreThatHoldsSomethingDoesNotBecomeACopy() {
        try (PointStore from = PointStore.open(config(directory.resolve("from"), DIMENSION, Metric.EUCLIDEAN));
                PointStore into = copyOf(from, "into")) {
            TestVectors.put(into, 1, 1, 1, 2, 3);
            assertThatThrownBy(() -> new StoreRenewal(from, into)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
