package io.grape.vectors.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.Searcher;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a clock that advances on every read, so an insertion takes one tick and another tick passes before the next. */
class IndexingThrottleTest {
    private static final int DIMENSION = 16;
    private static final int MAX_BACKLOG_ROWS = 20_000;
    private static final long TICK_NS = IndexingThrottle.WINDOW_NS / 20;
    private static final int CYCLES = 60;

    private final Random random = new Random(1);
    private final UnsafeBuffer vector = new UnsafeBuffer(new byte[DIMENSION * Float.BYTES]);
    private VectorCollection collection;
    private Searcher searcher;
    private long nowNs = Long.MAX_VALUE - 100 * TICK_NS;

    @BeforeEach
    void createLargeQuantizedBacklog(@TempDir Path directory) {
        collection = VectorCollection.open(
                PointStoreConfig.of(directory, List.of(Column.dense(0, DIMENSION, Metric.EUCLIDEAN)), 1 << 28),
                new IndexConfig(
                        true, 300, (long) MAX_BACKLOG_ROWS * vector.capacity(), _ -> GraphConfig.of(DIMENSION)));
        searcher = collection.newSearcher();
        add(3_000);
        collection.buildWork(300);
        runCycles(0, true);
    }

    @AfterEach
    void close() {
        searcher.close();
        collection.close();
    }

    @Test
    void burstThrottlesIndexingButNotQuantizationUntilItEnds() {
        assertThat(rowsIndexedInSteadyState(20, true)).isEqualTo(CYCLES / IndexingThrottle.PAUSE_TO_WORK_RATIO);
        for (int cycle = 0; cycle < IndexingThrottle.PAUSE_TO_WORK_RATIO; cycle++) {
            add(500);
            runCycle();
            searcher.search(vector, 0, 1, 64);
            assertThat(searcher.idLow(0)).isEqualTo(collection.points().rowCount() - 1);
            assertThat(searcher.scannedRows()).isLessThan(500);
        }
        assertThat(rowsIndexedInSteadyState(0, true)).isEqualTo(CYCLES);
    }

    @Test
    void doesNotThrottleAtSustainableWriteRate() {
        assertThat(rowsIndexedInSteadyState(1, true)).isEqualTo(CYCLES);
    }

    @Test
    void doesNotThrottleWithoutSearches() {
        assertThat(rowsIndexedInSteadyState(20, false)).isEqualTo(CYCLES);
    }

    @Test
    void doesNotThrottleWhenBacklogIsHalfFull() {
        add(MAX_BACKLOG_ROWS / 2);
        assertThat(rowsIndexedInSteadyState(20, true)).isEqualTo(CYCLES);
    }

    private long rowsIndexedInSteadyState(int rowsPerCycle, boolean withSearches) {
        runCycles(rowsPerCycle, withSearches);
        long before = collection.indexedRows();
        runCycles(rowsPerCycle, withSearches);
        return collection.indexedRows() - before;
    }

    private void runCycles(int rowsPerCycle, boolean withSearches) {
        for (int cycle = 0; cycle < CYCLES; cycle++) {
            add(rowsPerCycle);
            runCycle();
            if (withSearches) {
                searcher.search(vector, 0, 1, 64);
            }
        }
    }

    private void runCycle() {
        collection.subscribe(index -> index.indexWithThrottling(() -> nowNs += TICK_NS));
    }

    private void add(int rows) {
        for (int row = 0; row < rows; row++) {
            for (int i = 0; i < DIMENSION; i++) {
                vector.putFloat(i * Float.BYTES, random.nextFloat(), ByteOrder.LITTLE_ENDIAN);
            }
            collection.add(0, collection.points().rowCount(), 1, vector, 0, vector, 0, 0);
        }
    }
}
