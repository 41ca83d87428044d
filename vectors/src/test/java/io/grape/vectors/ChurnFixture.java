package io.grape.vectors;

import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Compares a graph whose points are all overwritten three times during indexing with a fresh graph of the final
 * points.
 */
record ChurnFixture(Metric metric, GraphConfig graph, int points, Supplier<float[]> rows) {
    /**
     * Asserts that churn costs less than one percentage point of recall.
     *
     * @param recall measures recall; must use the same queries for both stores
     */
    void assertRecallLossBelowOnePercent(ToDoubleFunction<PointStore> recall, Path directory) {
        try (PointStore store = TestStores.open(config(directory.resolve("old"), graph.dimension(), metric));
                GraphIndexer indexer = store.newIndexer(0, graph);
                PointStore fresh = TestStores.open(config(directory.resolve("new"), graph.dimension(), metric));
                GraphIndexer freshIndexer = fresh.newIndexer(0, graph)) {
            for (int version = 0; version <= 3; version++) {
                for (int id = 0; id < points; id++) {
                    float[] row = rows.get();
                    put(store, id, version, row);
                    if (version == 3) {
                        put(fresh, id, version, row);
                    }
                    if (id % 50 == 0) {
                        indexer.buildWork(200);
                    }
                }
            }
            GraphSearchTest.drain(indexer);
            GraphSearchTest.drain(freshIndexer);

            assertThat(recall.applyAsDouble(store)).isGreaterThan(recall.applyAsDouble(fresh) - 0.01);
        }
    }
}
