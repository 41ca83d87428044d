package io.grape.vectors;

import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a store that has space for more rows but not for a larger id map. */
class IdMapCapacityTest {
    private static final int ID_ENTRIES = 1 << 10;
    /** All rows fit in one segment. */
    private static final int ROWS = 1 << 13;

    /** Too small for a resized id map. */
    private static final int SPARE_BYTES = 2_000;

    @TempDir
    Path directory;

    private PointStoreConfig config(String name, long budgetBytes) {
        return config(name, budgetBytes, ROWS);
    }

    private PointStoreConfig config(String name, long budgetBytes, int segmentRows) {
        return new PointStoreConfig(
                directory.resolve(name),
                List.of(Column.dense(0, 2, Metric.DOT)),
                new StoreManifest.Sizes(segmentRows, 1 << 17, Integer.MAX_VALUE),
                budgetBytes,
                ID_ENTRIES,
                path -> Long.MAX_VALUE,
                _ -> {});
    }

    /** Returns a configuration whose budget barely covers the rows and the initial id map. */
    private PointStoreConfig tightConfig() {
        try (PointStore store = TestStores.open(config("unconstrained", 1L << 30))) {
            createFiles(store);
            return config("tight", store.fileBytes() + SPARE_BYTES);
        }
    }

    /** Writes one point twice, which creates the first files of rows and of revisions. */
    private static void createFiles(PointStore store) {
        put(store, 0, 1, 1, 1);
        put(store, 0, 2, 1, 1);
    }

    private static int fillToCapacity(PointStore store) {
        int points = 0;
        while (points < ROWS && store.hasCapacityFor(1, 0)) {
            put(store, points++, 1, 1, 1);
        }
        return points;
    }

    @Test
    void capacityCheckAccountsForIdMap() {
        try (PointStore store = TestStores.open(tightConfig())) {
            assertThat(fillToCapacity(store)).isBetween(ID_ENTRIES / 2, ID_ENTRIES);
        }
    }

    @Test
    void fullMapAllowsDeletesAndGrowsWithLargerBudget() {
        try (PointStore store = TestStores.open(tightConfig())) {
            createFiles(store);

            assertThatThrownBy(() -> {
                        for (int id = 1; id < ROWS; id++) {
                            put(store, id, 1, 1, 1);
                        }
                    })
                    .isInstanceOfSatisfying(
                            VectorsException.class,
                            ex -> assertThat(ex.reason()).isEqualTo(Reason.BUDGET_EXCEEDED));
            assertThat(store.size()).isBetween(ID_ENTRIES / 2L, (long) ID_ENTRIES);
            assertThat(TestStores.remove(store, 0, 0)).isTrue();
            TestStores.checkpoint(store, 1);
        }
        try (PointStore store = TestStores.open(config("tight", 1L << 30))) {
            for (int id = 0; id < 2 * ID_ENTRIES; id++) {
                put(store, id, 3, 1, 1);
            }
            assertThat(store.size()).isEqualTo(2 * ID_ENTRIES);
        }
    }

    @Test
    void fullStoreCanRebuildIdMapWithinBudget() {
        PointStoreConfig config = tightConfig();
        int points;
        try (PointStore store = TestStores.open(config)) {
            points = fillToCapacity(store);
            TestStores.checkpoint(store, 1);
        }

        try (PointStore store = TestStores.open(config)) {
            assertThat(store.size()).isEqualTo(points);
            assertThat(TestStores.remove(store, 0, 0)).isTrue();
        }
    }

    /** The map reaches its resize threshold between the capacity check and the last admitted write. */
    @Test
    void resizeDoesNotConsumeSpaceOfAdmittedRows() {
        int rows = 256;
        long resizedMapBytes = 2L * ID_ENTRIES * 40;
        PointStoreConfig unconstrained = config("unconstrained", 1L << 30, rows);
        long budget;
        try (PointStore store = TestStores.open(unconstrained)) {
            for (int id = 0; id < 600; id++) {
                put(store, id, 1, 1, 1);
            }
            budget = store.fileBytes() + resizedMapBytes;
        }
        try (PointStore store = TestStores.open(config("tight", budget, rows))) {
            for (int id = 0; id < 600; id++) {
                put(store, id, 1, 1, 1);
            }
            assertThat(store.hasCapacityFor(200, 0)).isTrue();
            for (int id = 600; id < 800; id++) {
                put(store, id, 1, 1, 1);
            }
            assertThat(store.size()).isEqualTo(800);
        }
    }
}
