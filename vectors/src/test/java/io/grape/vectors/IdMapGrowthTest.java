package io.grape.vectors;

import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.ReaderPins;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdMapGrowthTest {
    @TempDir
    Path directory;

    @Test
    void mapStaysCorrectWhileGrowingUnderUpdatesAndDeletes() {
        PointStoreConfig config = config(directory, 2, Metric.DOT);
        Random random = new Random(5);
        Map<Long, Long> versions = new HashMap<>();
        try (PointStore store = TestStores.open(config)) {
            for (long version = 1; version <= 6_000; version++) {
                applyWrite(store, versions, random.nextInt(4_000), version, random.nextInt(5) == 0);
            }
            assertThat(store.idMapEntries()).isGreaterThan(config.initialIdEntries());
            assertContents(store, versions);
            TestStores.checkpoint(store, 6_000);
        }
        try (PointStore store = TestStores.open(config)) {
            assertContents(store, versions);
        }
    }

    /**
     * Each id must map to its latest row, even if it was copied to the new map before being overwritten, deleted or
     * reinserted.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void writesDuringResizeAreReflectedInNewMap(int seed) {
        PointStoreConfig config = config(directory, 2, Metric.DOT);
        Random random = new Random(seed);
        Map<Long, Long> versions = new HashMap<>();
        try (PointStore store = TestStores.open(config)) {
            long version = 0;
            // Double the id range each round, so that each resize copies many entries relative to the concurrent
            // writes.
            for (int points = 100; points <= 4_000; points *= 2) {
                for (int i = 0; i < 3 * points; i++) {
                    version++;
                    applyWrite(store, versions, random.nextInt(points), version, random.nextInt(3) == 0);
                }
                assertContents(store, versions);
            }
            assertThat(store.idMapEntries()).isGreaterThan(config.initialIdEntries());
        }
    }

    @Test
    void upsertLooksItsIdUpOnce() {
        try (PointStore store = TestStores.open(config(directory, 2, Metric.DOT))) {
            put(store, 7, 1, 1, 1);
            put(store, 7, 2, 1, 1);
            put(store, 7, 3, 2, 2);

            assertThat(store.rowCount()).isEqualTo(2);
            assertThat(Objects.requireNonNull(store.idMapIfReady()).writerLookups())
                    .isEqualTo(3);
        }
    }

    private static void applyWrite(
            PointStore store, Map<Long, Long> versions, long id, long version, boolean isDelete) {
        if (isDelete) {
            TestStores.remove(store, 0, id);
            versions.remove(id);
        } else {
            put(store, id, version, id, version);
            versions.put(id, version);
        }
    }

    /** The reader pin simulates an indexer that is checkpointing the graph. The writer must not wait for it. */
    @Test
    @Timeout(60)
    void discardTaskWaitsForReadersWithoutBlockingWriter() throws InterruptedException {
        PointStoreConfig config = config(directory, 2, Metric.DOT);
        PointStore store = TestStores.open(config);
        ReaderPins.Pin reader = store.pins().newPin();
        store.enter(reader);
        Thread closer = Thread.ofPlatform().daemon().start(store.beginDiscard());
        while (closer.isAlive() && closer.getState() != Thread.State.TIMED_WAITING) {
            Thread.yield();
        }
        assertThatThrownBy(() -> TestStores.open(config)).hasMessageContaining("in use");
        reader.leave();
        closer.join();
        TestStores.open(config).close();
    }

    private static void assertContents(PointStore store, Map<Long, Long> versions) {
        assertThat(store.size()).isEqualTo(versions.size());
        try (PointReader reader = new PointReader(store.newView())) {
            for (long id = 0; id < 4_000; id++) {
                assertThat(reader.get(0, id)).isEqualTo(versions.containsKey(id));
                if (versions.containsKey(id)) {
                    assertThat(reader.row().version()).isEqualTo(versions.get(id));
                }
            }
        }
    }
}
