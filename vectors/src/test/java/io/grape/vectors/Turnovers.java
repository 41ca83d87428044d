package io.grape.vectors;

import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** A graph whose points are all replaced three times while it is linked, beside one that is built of the last ones only. */
record Turnovers(Metric metric, GraphConfig graph, int points, Supplier<float[]> rows) {
    /** @param recall asks each store the same queries */
    void assertCostLessThanAPointOf(ToDoubleFunction<PointStore> recall, Path directory) {
        try (PointStore store = PointStore.open(config(directory.resolve("old"), graph.dimension(), metric));
                GraphIndexer indexer = store.newIndexer(graph);
                PointStore fresh = PointStore.open(config(directory.resolve("new"), graph.dimension(), metric));
                GraphIndexer freshIndexer = fresh.newIndexer(graph)) {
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
