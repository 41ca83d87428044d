package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.SearchParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the search of one store with that of several, among which the same points are divided. */
@Tag("extended")
class PartitionedSearchTest {
    private static final int POINTS = 9000;
    private static final int QUERIES = 200;
    private static final int K = 10;
    private static final Column COLUMN = Column.dense(0, 100, Metric.COSINE);

    @TempDir
    private Path directory;

    /** The exact score of each query's last neighbour. */
    private final float[] limits = new float[QUERIES];

    private float[][] words;

    @Test
    void partsSearchWithLessEffortAndKeepTheRecall() throws IOException {
        words = GraphSearchTest.readWordVectors(POINTS + QUERIES, COLUMN.dimension());
        double whole = recall(1, 128);
        assertThat(whole).isGreaterThan(0.97);
        assertThat(recall(3, 74)).isGreaterThan(whole - 0.005);
    }

    private double recall(int parts, int expectedEf) {
        int hits = 0;
        for (int part = 0; part < parts; part++) {
            try (IndexedStore store = IndexedStore.open(directory.resolve(part + "-of-" + parts), List.of(COLUMN))) {
                for (int id = part; id < POINTS; id += parts) {
                    store.points().put(new Row().reset(0, id, 1).putDense(COLUMN, words[id]));
                }
                store.points().publish();
                store.drain();
                hits += countHits(store.points(), parts, expectedEf);
            }
        }
        return (double) hits / (K * QUERIES);
    }

    private int countHits(PointStore store, int parts, int expectedEf) {
        SearchParameters parameters = new SearchParameters().share(1.0 / parts);
        int hits = 0;
        try (TestSearcher searcher = new TestSearcher(store)) {
            for (int query = 0; query < QUERIES; query++) {
                if (parts == 1) {
                    searcher.search(buffer(words[POINTS + query]), 0, K);
                    limits[query] = searcher.score(K - 1);
                }
                searcher.search(buffer(words[POINTS + query]), 0, K, parameters);
                assertThat(searcher.ef()).isEqualTo(expectedEf);
                for (int rank = 0; rank < K; rank++) {
                    hits += searcher.score(rank) >= limits[query] ? 1 : 0;
                }
            }
            searcher.search(buffer(words[POINTS]), 0, K, parameters.ef(50));
            assertThat(searcher.ef()).as("an explicit ef").isEqualTo(50);
        }
        return hits;
    }
}
