package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchStrategy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.roaringbitmap.RoaringBitmap;

class SweepTest {
    private static final int K = 10;
    private static final int ROWS = 3_011;
    private static final int QUERIES = 40;

    private final Random random = new Random(3);
    private final SearchParameters parameters = new SearchParameters().effort(4);

    @TempDir
    Path directory;

    private PointStore store;
    private GraphIndexer indexer;
    private TestSearcher searcher;
    private Column column;

    @AfterEach
    void close() {
        searcher.close();
        indexer.close();
        store.close();
    }

    @Test
    void sweepFindsTheNeighborsFromFewVectorsButIsNotExact() {
        load(128, Metric.COSINE, Datatype.FLOAT32, _ -> clustered(128));

        assertThat(recall(_ -> clustered(128))).isGreaterThan(0.99);
        assertThat(searcher.strategy()).isEqualTo(SearchStrategy.QUANTIZED_SCAN);
        assertThat(searcher.isExact()).isFalse();
        assertThat(searcher.scannedRows()).isLessThan(100);

        searcher.search(buffer(clustered(128)), 0, K, 512);
        assertThat(searcher.strategy()).as("a search's own ef wins").isEqualTo(SearchStrategy.GRAPH);
        assertThat(searcher.ef()).isEqualTo(512);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "17, EUCLIDEAN, FLOAT32",
        "50, DOT, FLOAT32",
        "112, COSINE, FLOAT16",
        "113, EUCLIDEAN, FLOAT32",
        "200, DOT, FLOAT16",
        "385, COSINE, FLOAT32"
    })
    void sweepKeepsItsRecallWithFiltersDeletionsAndNewRows(int dimension, Metric metric, Datatype datatype) {
        load(dimension, metric, datatype, _ -> clustered(dimension));
        assertThat(recall(_ -> clustered(dimension))).isGreaterThan(0.99);
        assertThat(searcher.strategy()).isEqualTo(SearchStrategy.QUANTIZED_SCAN);
        assertThat(recall(_ -> TestVectors.random(random, dimension))).isGreaterThan(0.99);

        IntStream.range(0, ROWS / 3).forEach(id -> TestStores.remove(store, 0, 3L * id));
        put(ROWS, ROWS + 1_500, _ -> clustered(dimension));
        assertThat(recall(_ -> clustered(dimension))).isGreaterThan(0.99);
        while (indexer.buildWork(0) > 0) {
            assertThat(recall(_ -> clustered(dimension))).isGreaterThan(0.99);
        }

        parameters.filter(RowFilter.of(RoaringBitmap.bitmapOf(
                IntStream.range(0, ROWS + 1_500).filter(row -> row % 5 < 3).toArray())));
        assertThat(recall(_ -> clustered(dimension))).isGreaterThan(0.99);
        assertThat(searcher.strategy()).isEqualTo(SearchStrategy.QUANTIZED_SCAN);
    }

    @Tag("extended")
    @Test
    void copiesAndZeroVectorsComeInTheOrderOfAnExactSearch() {
        float[][] originals =
                IntStream.range(0, 60).mapToObj(_ -> clustered(128)).toArray(float[][]::new);
        originals[0] = new float[128];
        load(128, Metric.COSINE, Datatype.FLOAT32, row -> originals[row % originals.length]);

        assertThat(recall(query -> originals[query])).isEqualTo(1);
        assertThat(recall(_ -> TestVectors.random(random, 128))).isEqualTo(1);
    }

    @Tag("extended")
    @Test
    void graphIsUsedWhereTheSignsRuleNothingOut() {
        IntFunction<float[]> drifting = row -> {
            float[] vector = clustered(64);
            vector[0] += row >= 0 && row < 300 ? 0 : 10_000;
            return vector;
        };
        load(64, Metric.EUCLIDEAN, Datatype.FLOAT32, drifting);
        parameters.effort(0.3);

        searcher.search(buffer(drifting.apply(-1)), 0, K, parameters);

        assertThat(searcher.strategy()).isEqualTo(SearchStrategy.GRAPH);
    }

    private void load(int dimension, Metric metric, Datatype datatype, IntFunction<float[]> vectors) {
        column = new Column(0, Column.Kind.DENSE, dimension, metric, datatype);
        store = TestStores.open(PointStoreConfig.of(directory, List.of(column), 1L << 32));
        GraphConfig defaults = GraphConfig.of(dimension);
        indexer = store.newIndexer(0, new GraphConfig(dimension, defaults.nodesPerFile(), 32, 256, defaults.seed()));
        searcher = new TestSearcher(store);
        put(0, ROWS, vectors);
        GraphSearchTest.drain(indexer);
        // The first search that would sweep has the blocks built.
        searcher.search(buffer(vectors.apply(1)), 0, K, parameters);
        GraphSearchTest.drain(indexer);
    }

    private void put(int from, int to, IntFunction<float[]> vectors) {
        for (int id = from; id < to; id++) {
            store.put(new Row().reset(0, id, 1).putDense(column, vectors.apply(id)));
        }
        store.publish();
    }

    private double recall(IntFunction<float[]> queries) {
        int found = 0;
        for (int i = 0; i < QUERIES; i++) {
            float[] query = queries.apply(i);
            List<Long> expected =
                    search(query, new SearchParameters().exact(true).filter(parameters.filter()));
            List<Long> actual = search(query, parameters);
            assertThat(actual).hasSize(K).doesNotHaveDuplicates();
            found += (int) actual.stream().filter(expected::contains).count();
        }
        return (double) found / (K * QUERIES);
    }

    private List<Long> search(float[] query, SearchParameters options) {
        List<Long> ids = new ArrayList<>();
        IntStream.range(0, searcher.search(buffer(query), 0, K, options)).forEach(i -> ids.add(searcher.idLow(i)));
        return ids;
    }

    /** Returns a vector from one of 100 clusters, whose lengths vary. */
    private float[] clustered(int dimension) {
        Random centroid = new Random(random.nextInt(100) * 7_919L);
        float[] vector = new float[dimension];
        double length = 1 + random.nextDouble() / 4;
        for (int i = 0; i < dimension; i++) {
            vector[i] = (float) (length * (centroid.nextGaussian() + 0.5 * random.nextGaussian()));
        }
        return vector;
    }
}
