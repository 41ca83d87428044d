package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.TestStores;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CentroidTest {
    private static final Column VECTOR = Column.dense(0, 2, Metric.EUCLIDEAN);
    private static final GraphConfig GRAPH = new GraphConfig(2, 256, 40, 16, 1);
    private static final long FIRST_KEY = 1L << 10;
    private static final long POINT_OF_FIRST_KEY = FIRST_KEY | (1L << 8);

    @Test
    void centroidIsTheMeanOfTheFirstPointsEvenIfManyKeysPrecedeThem(@TempDir Path directory) {
        var config = PointStoreConfig.of(directory, List.of(VECTOR, Column.KEYED_ID, Column.SHARD_KEY), 64 << 20);
        try (var collection =
                VectorCollection.of(TestStores.open(config), new IndexConfig(true, 20, 1 << 20, _ -> GRAPH))) {
            PointStore store = collection.points();
            for (int key = 1; key <= 100; key++) {
                store.put(new Row().reset(key * FIRST_KEY, 0, 1).putOpaque(Column.SHARD_KEY, new byte[8]));
            }
            for (int id = 0; id < 30; id++) {
                store.put(new Row()
                        .reset(POINT_OF_FIRST_KEY, id, 2)
                        .putDense(VECTOR, new float[] {100, id})
                        .putOpaque(Column.KEYED_ID, new byte[24]));
                store.publish();
                collection.buildWork(1_000);
                assertThat(collection.unindexedRows()).isZero();
            }
            collection.checkpointIndex();

            GraphManifest manifest = GraphManifest.read(store.graphDirectory(VECTOR.id()), GRAPH);
            assertThat(manifest.centroid()).containsExactly(100f, 7.5f);
        }
    }
}
