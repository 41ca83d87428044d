package io.grape.vectors.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.Searcher;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a clock that advances on every read, so an insertion takes one tick and another tick passes before the next. */
class FloodTest {
    private static final int DIMENSION = 16;
    private static final int MAX_TAIL_ROWS = 20_000;
    private static final long TICK_NS = Flood.WINDOW_NS / 20;
    private static final int TURNS = 60;

    private final Random random = new Random(1);
    private final UnsafeBuffer vector = new UnsafeBuffer(new byte[DIMENSION * Float.BYTES]);
    private VectorCollection collection;
    private Searcher searcher;
    private long nowNs = Long.MAX_VALUE - 100 * TICK_NS;

    @BeforeEach
    void haveALongTailWithCodes(@TempDir Path directory) {
        collection = VectorCollection.open(
                PointStoreConfig.of(directory, new VectorShape(DIMENSION, Metric.EUCLIDEAN), 1 << 28),
                new IndexConfig(true, 300, (long) MAX_TAIL_ROWS * vector.capacity(), GraphConfig.of(DIMENSION)));
        searcher = collection.newSearcher();
        add(3_000);
        collection.buildWork(300);
        turns(0, true);
    }

    @AfterEach
    void close() {
        searcher.close();
        collection.close();
    }

    @Test
    void linkingRestsButRowsGetTheirCodesAndItCatchesUpAfterwards() {
        assertThat(linkedOnceSettled(20, true)).isEqualTo(TURNS / Flood.REST_TO_TURN);
        for (int turn = 0; turn < Flood.REST_TO_TURN; turn++) {
            add(500);
            turn();
            searcher.search(vector, 0, 1, 64);
            assertThat(searcher.idLeast(0)).isEqualTo(collection.points().rowCount() - 1);
            assertThat(searcher.scanned()).isLessThan(500);
        }
        assertThat(linkedOnceSettled(0, true)).isEqualTo(TURNS);
    }

    @Test
    void rowsThatACoreCanLinkAreNoFlood() {
        assertThat(linkedOnceSettled(1, true)).isEqualTo(TURNS);
    }

    @Test
    void linkingDoesNotRestOnceNobodySearches() {
        assertThat(linkedOnceSettled(20, false)).isEqualTo(TURNS);
    }

    @Test
    void linkingDoesNotRestWhenTheTailIsHalfFull() {
        add(MAX_TAIL_ROWS / 2);
        assertThat(linkedOnceSettled(20, true)).isEqualTo(TURNS);
    }

    private long linkedOnceSettled(int rowsATurn, boolean isSearched) {
        turns(rowsATurn, isSearched);
        long before = collection.indexedRows();
        turns(rowsATurn, isSearched);
        return collection.indexedRows() - before;
    }

    private void turns(int rowsATurn, boolean isSearched) {
        for (int turn = 0; turn < TURNS; turn++) {
            add(rowsATurn);
            turn();
            if (isSearched) {
                searcher.search(vector, 0, 1, 64);
            }
        }
    }

    private void turn() {
        collection.linkUnlessFlooded(() -> nowNs += TICK_NS);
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
