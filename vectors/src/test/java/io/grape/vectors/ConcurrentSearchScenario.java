package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.model.Metric;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs one writer and two readers concurrently. The first {@code PERMANENT} points are overwritten but never deleted,
 * so an exhaustive search must return each exactly once. The other points are inserted and deleted at random. Vectors
 * are derived from id and version, so a torn or mismatched row shows up as a wrong score.
 */
class ConcurrentSearchScenario {
    private static final int DIMENSION = 19;
    private static final int PERMANENT = 150;
    private static final int TRANSIENT = 50;
    private static final int OPERATIONS = 6_000;

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void everySearchReturnsEachPermanentPointOnceWithCorrectScore() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.DOT));
                ExecutorService threads = Executors.newFixedThreadPool(2)) {
            UnsafeBuffer vector = buffer(new float[DIMENSION]);
            UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
            for (int id = 0; id < PERMANENT; id++) {
                upsert(store, id, 0, vector, payload);
            }
            List<Future<Integer>> searches = new ArrayList<>();
            for (int reader = 0; reader < 2; reader++) {
                long seed = reader;
                searches.add(threads.submit(() -> read(store, seed, done)));
            }
            Random random = new Random(11);
            try {
                for (int version = 1; version <= OPERATIONS; version++) {
                    int id = random.nextInt(PERMANENT + TRANSIENT);
                    if (id >= PERMANENT && random.nextBoolean()) {
                        TestStores.remove(store, 0, id);
                    } else {
                        upsert(store, id, version, vector, payload);
                    }
                    if (version % 64 == 0) {
                        Thread.yield();
                    }
                }
            } finally {
                done.set(true);
            }
            for (Future<Integer> search : searches) {
                assertThat(search.get()).isPositive();
            }
        }
    }

    private static int read(PointStore store, long seed, AtomicBoolean done) {
        Random random = new Random(seed);
        int rounds = 0;
        float[] query = TestVectors.random(random, DIMENSION);
        UnsafeBuffer queryBuffer = buffer(query);
        float[] vector = new float[DIMENSION];
        int[] seen = new int[PERMANENT + TRANSIENT];
        try (TestSearcher searcher = new TestSearcher(store);
                PointReader reader = new PointReader(store.newView())) {
            do {
                int found = searcher.search(queryBuffer, 0, 1000);
                java.util.Arrays.fill(seen, 0);
                for (int i = 0; i < found; i++) {
                    int id = (int) searcher.idLow(i);
                    seen[id]++;
                    fill(vector, id, searcher.version(i));
                    double exact = TestVectors.score(Metric.DOT, query, vector);
                    assertThat(Math.abs(searcher.score(i) - exact)).isLessThan(1e-3);
                }
                for (int id = 0; id < seen.length; id++) {
                    if (id < PERMANENT ? seen[id] != 1 : seen[id] > 1) {
                        throw new AssertionError("seed=" + seed + ": point " + id + " seen " + seen[id] + " times");
                    }
                }
                int id = random.nextInt(PERMANENT);
                assertThat(reader.get(0, id)).isTrue();
                fill(vector, id, reader.row().version());
                assertVectorEquals(
                        new UnsafeBuffer(
                                reader.row().buffer(),
                                reader.row().offset(0),
                                reader.row().length(0)),
                        vector);
                assertThat(new UnsafeBuffer(reader.row().payload()).getLong(0))
                        .isEqualTo(reader.row().version());
                rounds++;
            } while (!done.get());
        }
        return rounds;
    }

    private static void assertVectorEquals(DirectBuffer actual, float[] expected) {
        for (int i = 0; i < expected.length; i++) {
            assertThat(actual.getFloat(i * Float.BYTES, ByteOrder.LITTLE_ENDIAN))
                    .isEqualTo(expected[i]);
        }
    }

    private static void upsert(PointStore store, int id, long version, UnsafeBuffer vector, UnsafeBuffer payload) {
        float[] values = new float[DIMENSION];
        fill(values, id, version);
        for (int i = 0; i < DIMENSION; i++) {
            vector.putFloat(i * Float.BYTES, values[i], ByteOrder.LITTLE_ENDIAN);
        }
        payload.putLong(0, version);
        TestStores.upsert(store, 0, id, version, vector, 0, payload, 0, Long.BYTES);
    }

    private static void fill(float[] vector, long id, long version) {
        Random random = new Random(id * 1_000_003 + version);
        for (int i = 0; i < vector.length; i++) {
            vector[i] = random.nextFloat() - 0.5f;
        }
    }
}
