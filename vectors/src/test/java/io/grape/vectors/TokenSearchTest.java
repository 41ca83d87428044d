package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.RowScorer;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.roaringbitmap.RoaringBitmap;

/** Documents are a few noisy words from a vocabulary. */
class TokenSearchTest {
    private static final int K = 10;
    private static final int ROWS = 2_100;

    /** Only a point with a dense vector keeps its row when its multi-vector changes. */
    private static final Column DENSE = Column.dense(1, 1, Metric.DOT);

    private final Random random = new Random(1);
    private final SearchParameters parameters = new SearchParameters();

    @TempDir
    Path directory;

    private int words = 500;
    private Column column;
    private VectorCollection collection;
    private PointStore store;
    private StoreView view;
    private Hits hits;

    @AfterEach
    void close() {
        view.close();
        collection.close();
    }

    @Test
    void indexFindsTheBestRowsFromFewValuesAndScoresThemExactly() {
        open(32, Metric.COSINE, Datatype.FLOAT32);
        put(0, 1_999);
        drain();
        assertThat(view.begin().searchTokens(column, document(4), K, parameters))
                .isNull();

        put(1_999, ROWS);
        assertThat(collection.unindexedRows()).isEqualTo(2 * ROWS);
        drain();

        assertThat(collection.unindexedRows()).isZero();
        assertThat(recall(4)).isGreaterThan(0.98);
        assertThat(hits.isExact()).isFalse();
        assertThat(hits.scannedRows()).isLessThan(ROWS / 5);
        parameters.exact(true);
        assertThat(recall(4)).isEqualTo(1);
        assertThat(hits.isExact()).isTrue();
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({"17, EUCLIDEAN, FLOAT32, 1", "96, DOT, FLOAT16, 33", "130, COSINE, UINT8, 5", "300, EUCLIDEAN, UINT8, 8"
    })
    void recallHoldsWithFiltersAndChanges(int dimension, Metric metric, Datatype datatype, int queryTokens) {
        open(dimension, metric, datatype);
        put(0, ROWS);
        drain();
        assertThat(recall(queryTokens)).isGreaterThan(0.98);

        put(0, 300);
        IntStream.range(300, 600).forEach(id -> TestStores.remove(store, 0, id));
        IntStream.range(600, 700).forEach(id -> store.put(point(id), true));
        put(ROWS, ROWS + 300);
        assertThat(recall(queryTokens)).isGreaterThan(0.98);
        drain();
        assertThat(recall(queryTokens)).isGreaterThan(0.98);

        parameters.filter(RowFilter.of(RoaringBitmap.bitmapOfRange(100, 1_500)));
        assertThat(recall(queryTokens)).isGreaterThan(0.98);
        assertThat(hits.isExact()).isFalse();
        parameters.filter(RowFilter.of(RoaringBitmap.bitmapOfRange(650, 750)));
        assertThat(recall(queryTokens)).isEqualTo(1);
        assertThat(hits.isExact()).isTrue();
    }

    @Test
    void eachSnapshotFindsARowByTheValueThatItHadThen() {
        open(32, Metric.COSINE, Datatype.FLOAT32);
        put(0, ROWS);
        drain();
        List<float[][]> values = List.of(document(6), document(6), document(6));
        long[] sequences = new long[values.size()];
        for (int i = 0; i < values.size(); i++) {
            store.put(point(7).putMulti(column, values.get(i)), true);
            store.publish();
            sequences[i] = store.sequence();
            assertThat(search(view.begin(), values.get(i))).startsWith(7);
        }
        drain();
        store.setPayload(new Row().reset(0, 7, 9).putPayload("{}".getBytes(StandardCharsets.UTF_8)));
        store.publish();
        drain();
        assertThat(search(view.begin(), values.getLast())).startsWith(7);
        TestStores.remove(store, 0, 7);
        drain();

        assertThat(search(view.begin(), values.getLast())).doesNotContain(7);
        for (int i = 0; i < values.size(); i++) {
            assertThat(view.begin().rewindTo(sequences[i])).isTrue();
            assertThat(search(view, values.get(i))).startsWith(7);
        }
    }

    @Tag("slow")
    @Test
    void columnThatIsFilledLaterGetsCentroidsAndHoldsItsTarget() {
        open(32, Metric.COSINE, Datatype.FLOAT32);
        IntStream.range(0, 40_000).forEach(id -> store.put(new Row().reset(0, id, 1)));
        store.publish();
        drain();
        for (int first = 0; first < 40_000; first += 4_000) {
            put(first, first + 4_000);
            drain();
        }
        parameters.recallTarget(0.99);
        try (RecallAuditor auditor = new RecallAuditor(store, column)) {
            for (int i = 0; i < 300; i++) {
                search(view.begin(), document(3));
                auditor.auditNext(false);
            }
        }

        assertThat(store.recallEstimates().getFirst().audits()).isEqualTo(300);
        assertThat(recall(3)).isGreaterThan(0.98);
        assertThat(hits.visitedRows())
                .as("rows scored by centroids, and then by signs")
                .isBetween(40_001L, 65_000L);
    }

    /** On a busy node, an audit of a multi-vector search can be many seconds away. */
    @Tag("extended")
    @Test
    void queriesThatShareNoWordWithAnyRowComeCloseToTheTargetWithoutAudits() {
        words = Integer.MAX_VALUE;
        open(64, Metric.COSINE, Datatype.FLOAT32);
        IntStream.range(0, 5_000).forEach(id -> store.put(point(id).putMulti(column, document(16)), true));
        store.publish();
        drain();
        parameters.recallTarget(0.99);

        assertThat(DoubleStream.generate(() -> recall(8)).limit(5).average().orElseThrow())
                .isGreaterThan(0.98);
        assertThat(hits.isExact()).isFalse();
    }

    private void open(int dimension, Metric metric, Datatype datatype) {
        column = new Column(0, Column.Kind.MULTI, dimension, metric, datatype);
        store = TestStores.open(PointStoreConfig.of(directory, List.of(column, DENSE), 1L << 32));
        collection = VectorCollection.of(store, TestStores.DEFAULT_INDEX);
        view = store.newView();
    }

    private void put(int from, int to) {
        for (int id = from; id < to; id++) {
            store.put(point(id).putMulti(column, document(random.nextInt(1, 12))), true);
        }
        store.publish();
    }

    private static Row point(int id) {
        Row row = new Row().reset(0, id, 1);
        return id < 1_000 && id % 2 == 1 ? row.putDense(DENSE, new float[] {id}) : row;
    }

    private void drain() {
        view.end();
        VectorCollectionTest.drain(collection);
    }

    private List<Integer> search(StoreView snapshot, float[][] query) {
        hits = snapshot.searchTokens(column, query, K, parameters);
        return IntStream.range(0, hits.count()).mapToObj(hits::row).toList();
    }

    private double recall(int queryTokens) {
        int found = 0;
        for (int i = 0; i < 30; i++) {
            float[][] query = document(queryTokens);
            RowScorer scorer = view.begin().scorer(column, query);
            double[] similarities = IntStream.range(0, view.rowCount())
                    .mapToDouble(row -> view.isLive(row)
                                    && (parameters.filter() == null
                                            || parameters.filter().test(row))
                            ? scorer.similarity(row)
                            : Double.NaN)
                    .toArray();
            List<Integer> expected = IntStream.range(0, similarities.length)
                    .filter(row -> !Double.isNaN(similarities[row]))
                    .boxed()
                    .sorted(Comparator.comparing(row -> -similarities[row]))
                    .limit(K)
                    .toList();
            List<Integer> actual = search(view, query);
            assertThat(actual).hasSize(K).doesNotHaveDuplicates();
            double best = similarities[actual.getFirst()];
            assertThat(hits.score(0))
                    .isEqualTo((float) (column.metric() == Metric.EUCLIDEAN ? Math.sqrt(-best) : best));
            found += (int) actual.stream().filter(expected::contains).count();
            view.end();
        }
        return found / (30.0 * K);
    }

    private float[][] document(int tokens) {
        float[][] document = new float[tokens][column.dimension()];
        for (float[] token : document) {
            Random word = new Random(random.nextInt(words) * 7_919L);
            for (int i = 0; i < token.length; i++) {
                double value = word.nextGaussian() + 0.5 * random.nextGaussian();
                token[i] = column.datatype() == Datatype.UINT8
                        ? Math.clamp(Math.round(128 + 30 * value), 0, 255)
                        : (float) value;
            }
        }
        return document;
    }
}
