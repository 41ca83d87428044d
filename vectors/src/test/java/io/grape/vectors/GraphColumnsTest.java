package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks graph search on every kind of dense column, with zero vectors and with rows that have no vector. */
class GraphColumnsTest {
    private static final int K = 10;
    private static final int QUERIES = 10;
    private static final int TRAINING_ROWS = 16;

    @TempDir
    Path directory;

    private final Random random = new Random(1);

    static Stream<Column> columns() {
        return Stream.of(Metric.values())
                .flatMap(metric ->
                        Stream.of(Datatype.values()).map(type -> new Column(0, Column.Kind.DENSE, 37, metric, type)));
    }

    @ParameterizedTest
    @MethodSource("columns")
    @Tag("extended")
    void everyMetricAndDatatypeKeepsRecall(Column column) {
        checkRecall(column, 600);
    }

    @Test
    @Tag("extended")
    void largestDimensionKeepsRecall() {
        checkRecall(Column.dense(0, Column.MAX_DIMENSION, Metric.COSINE), 48);
    }

    private void checkRecall(Column column, int rows) {
        try (PointStore store = TestStores.open(PointStoreConfig.of(directory, List.of(column), 1L << 32));
                GraphIndexer indexer =
                        store.newIndexer(0, new GraphConfig(column.dimension(), 256, 48, TRAINING_ROWS, 1));
                TestSearcher searcher = new TestSearcher(store)) {
            Row row = new Row();
            for (int id = 0; id < rows; id++) {
                row.reset(0, id, 1);
                if (id >= TRAINING_ROWS && id % 5 != 0) {
                    row.putDense(column, id % 5 == 1 ? new float[column.dimension()] : vector(column));
                }
                store.put(row);
                store.publish();
                GraphSearchTest.drain(indexer);
                if (id == TRAINING_ROWS - 1) {
                    assertThat(searcher.search(buffer(vector(column)), 0, K, 48))
                            .isZero();
                }
            }
            int hits = 0;
            for (int i = 0; i < QUERIES; i++) {
                var query = buffer(vector(column));
                searcher.search(query, 0, K);
                float limit = searcher.score(K - 1);
                assertThat(searcher.search(query, 0, K, 48)).isEqualTo(K);
                assertThat(searcher.isExact()).isFalse();
                for (int rank = 0; rank < K; rank++) {
                    float score = searcher.score(rank);
                    hits += (column.metric().largerIsNearer() ? score >= limit : score <= limit) ? 1 : 0;
                }
            }
            assertThat(hits).isGreaterThanOrEqualTo(QUERIES * K * 95 / 100);
        }
    }

    private float[] vector(Column column) {
        float[] vector = new float[column.dimension()];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = random.nextInt(256) - (column.datatype() == Datatype.UINT8 ? 0 : 128);
        }
        return vector;
    }
}
