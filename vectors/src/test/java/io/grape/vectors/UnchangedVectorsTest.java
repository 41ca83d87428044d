package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.AddressSpace;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks when an overwritten point keeps its row, and with it its graph nodes. */
class UnchangedVectorsTest {
    private static final Column DENSE = TestRows.COLUMNS.getFirst();
    private static final int POINTS = 200;

    private PointStore store;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = TestStores.open(TestRows.config(directory, TestRows.COLUMNS));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void upsertOfUnchangedVectorsInsertsNothingIntoTheGraph() {
        try (GraphIndexer indexer = store.newIndexer(0, new GraphConfig(DENSE.dimension(), 256, 48, 16, 1))) {
            for (byte version = 1; version <= 3; version++) {
                for (int id = 0; id < POINTS; id++) {
                    store.put(TestRows.random(new Random(id), id, version, TestRows.COLUMNS)
                            .putPayload(new byte[] {version}));
                }
                store.publish();
                GraphSearchTest.drain(indexer);

                assertThat(indexer.indexedRows()).isEqualTo(POINTS);
                assertThat(store.rowCount()).isEqualTo(POINTS);
                assertThat(read(7).version()).isEqualTo(version);
                assertThat(read(7).payload()).containsExactly(version);
            }
        }
    }

    @Test
    void changingASparseOrMultiVectorKeepsTheRow() {
        Column sparse = TestRows.COLUMNS.get(3);
        Column multi = TestRows.COLUMNS.get(4);
        store.put(point(1, 2, 3, 4, 5), true);
        store.put(point(1, 2, 3, 4, 5).putSparse(sparse, new int[] {7}, new float[] {1}), true);
        store.setPayload(point(1, 2, 3, 4, 5).putPayload(new byte[] {1}));
        store.publish();
        try (StoreView earlier = store.newView().begin()) {
            store.put(point(1, 2, 3, 4, 5).putMulti(multi, new float[][] {{1, 2, 3}}), true);
            store.publish();

            assertThat(store.rowCount()).isEqualTo(1);
            assertThat(read(0).columnIds()).containsExactlyInAnyOrder(DENSE.id(), multi.id());
            assertThat(store.stateHash()).isEqualTo(read(0).digest());
            assertThat(earlier.read(0, new Row()).sparseIndices(sparse)).containsExactly(7);
            assertThat(earlier.value(0, multi.id(), new Row()).byteSize()).isZero();
        }
    }

    @Test
    void changingASparseVectorAddsARowWhileAnOlderReleaseMayReadTheFiles() {
        store.put(point(1, 2, 3, 4, 5), false);
        store.put(point(1, 2, 3, 4, 5).putSparse(TestRows.COLUMNS.get(3), new int[] {7}, new float[] {1}), false);
        store.publish();

        assertThat(store.rowCount()).isEqualTo(2);
    }

    @Test
    void pointRepeatedWithinABatchKeepsItsRow() {
        store.put(point(1, 2, 3, 4, 5));
        store.put(point(1, 2, 3, 4, 5));
        store.publish();
        assertThat(store.rowCount()).isEqualTo(1);
    }

    @Test
    void differentVectorWithTheSameChecksumIsStored() {
        Random random = new Random(1);
        Map<Integer, float[]> byChecksum = new HashMap<>();
        float[] first;
        float[] second;
        do {
            second = TestRows.vector(random, DENSE);
            first = byChecksum.put(point(second).checksum(DENSE.id()), second);
        } while (first == null);

        store.put(point(first));
        store.put(point(second));
        assertThat(read(0).dense(DENSE)).isEqualTo(second).isNotEqualTo(first);
    }

    @Test
    void upsertOfTheOriginalVectorRepairsADamagedOne() {
        store.put(point(1, 2, 3, 4, 5));
        store.publish();
        long address = store.rows().files().columns()[0].dense().address(0);
        AddressSpace.ALL.set(ValueLayout.JAVA_FLOAT, address, 9);

        store.put(point(1, 2, 3, 4, 5));
        assertThat(read(0).dense(DENSE)).containsExactly(1, 2, 3, 4, 5);
    }

    private static Row point(float... vector) {
        return new Row().reset(0, 0, 1).putDense(DENSE, vector);
    }

    private Row read(long id) {
        StoreView view = store.writerView();
        return view.read(view.find(0, id), new Row());
    }
}
