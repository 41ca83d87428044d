package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowScorer;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ColumnsTest {
    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private final Row row = new Row();

    @ParameterizedTest
    @EnumSource(Datatype.class)
    void widestVectorsAreStoredAtTheSizeOfTheirDatatype(Datatype datatype) throws IOException {
        Column column = new Column(0, Column.Kind.DENSE, Column.MAX_DIMENSION, Metric.MANHATTAN, datatype);
        try (PointStore store = TestStores.open(TestRows.config(directory, List.of(column)))) {
            for (int id = 0; id < 18; id++) {
                store.put(row.reset(0, id, 1).putDense(column, TestRows.vector(random, column)));
            }
            Hits hits = store.writerView().search(column, row.dense(column), 18, new SearchParameters());
            assertThat(hits.row(0)).isEqualTo(17);
            assertThat(hits.score(0)).isZero();
            assertThat(Files.size(directory.resolve("segment-0-0")) / 16 / Column.MAX_DIMENSION)
                    .isEqualTo(datatype.bytes());
        }
    }

    @ParameterizedTest
    @CsvSource({"FLOAT32, MANHATTAN", "FLOAT16, DOT", "UINT8, COSINE"})
    @Tag("extended")
    void columnAddedLaterIsIndexedUntilItIsDropped(Datatype datatype, Metric metric) {
        Column column = new Column(7, Column.Kind.DENSE, 12, metric, datatype);
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        try (VectorCollection collection = VectorCollection.of(
                        TestStores.open(TestRows.config(directory, List.of())),
                        new IndexConfig(true, 1, 1 << 20, GraphSearchTest::graphConfig));
                StoreView view = collection.points().newView()) {
            builder.add(collection);
            for (int id = 0; id < 900; id++) {
                collection.setColumns(id < 300 ? List.of() : List.of(column));
                collection.points().put(TestRows.random(random, id, 1, List.of(column)));
            }
            collection.points().publish();
            for (int i = 0; i < 2_000; i++) {
                builder.doWork();
            }
            assertThat(collection.indexedRows()).isEqualTo(900);
            float[] query = TestRows.vector(random, column);
            int nearest = view.begin()
                    .search(column, query, 1, new SearchParameters().exact(true))
                    .row(0);

            collection.setColumns(List.of());
            builder.doWork();
            Hits hits = view.search(column, query, 1, new SearchParameters().ef(32));
            assertThat(hits.isExact()).isFalse();
            assertThat(hits.row(0)).isEqualTo(nearest);
            assertThat(Math.abs(view.scorer(column, query).similarity(nearest))).isEqualTo(hits.score(0));
            assertThat(view.begin()
                            .search(column, query, 1, new SearchParameters())
                            .count())
                    .isZero();
        }
    }

    @Test
    void multiVectorsAreNormalizedAndScoredByMaxSim() {
        Column column = new Column(0, Column.Kind.MULTI, 2, Metric.COSINE, Datatype.FLOAT32);
        try (PointStore store = TestStores.open(TestRows.config(directory, List.of(column)));
                StoreView view = store.newView()) {
            store.put(row.reset(0, 1, 1).putMulti(column, new float[][] {{3, 4}, {0, 2}, {0, 0}}));
            store.put(row.reset(0, 2, 1));
            store.publish();
            RowScorer scorer = view.begin().scorer(column, new float[][] {{5, 0}, {0, 5}, {0, -1}});
            assertThat(scorer.similarity(0)).isCloseTo(0.6f + 1 + 0, within(1e-6f));
            assertThat(scorer.similarity(1)).isNaN();
            view.end();
            assertThatThrownBy(() -> scorer.similarity(0)).hasMessageContaining("call begin");
        }
    }

    /** The files are small, so some values are read in place and others span two files. */
    @ParameterizedTest
    @EnumSource(Metric.class)
    @Tag("extended")
    void maxSimMatchesTheReferenceForEveryDatatypeAndPadding(Metric metric) {
        List<Column> columns = new ArrayList<>();
        for (Datatype datatype : Datatype.values()) {
            for (int dimension : new int[] {3, 16, 21}) {
                columns.add(new Column(columns.size(), Column.Kind.MULTI, dimension, metric, datatype));
            }
        }
        try (PointStore store = TestStores.open(TestRows.config(directory, columns));
                StoreView view = store.newView()) {
            for (int id = 0; id < 30; id++) {
                row.reset(0, id, 1);
                columns.forEach(column -> row.putMulti(column, randomVectors(column)));
                store.put(row);
            }
            store.publish();
            view.begin();
            for (Column column : columns) {
                float[][] query = randomVectors(column);
                RowScorer scorer = view.scorer(column, query);
                for (int i = 0; i < view.rowCount(); i++) {
                    double expected = maxSim(metric, query, view.read(i, row).multi(column));
                    assertThat((double) scorer.similarity(i))
                            .as("%s, row %d", column, i)
                            .isCloseTo(expected, within(Math.abs(expected) * 1e-3));
                }
            }
        }
    }

    private float[][] randomVectors(Column column) {
        return Stream.generate(() -> TestRows.vector(random, column))
                .limit(random.nextInt(1, 12))
                .toArray(float[][]::new);
    }

    private static double maxSim(Metric metric, float[][] queries, float[][] stored) {
        double sum = 0;
        for (float[] query : queries) {
            sum += Stream.of(stored)
                    .mapToDouble(vector -> TestVectors.score(metric, query, vector))
                    .map(score -> metric == Metric.EUCLIDEAN ? score * score : score)
                    .map(score -> metric.largerIsNearer() ? score : -score)
                    .max()
                    .orElseThrow();
        }
        return sum;
    }

    @Test
    void multiVectorIsVerifiedWhenScoredInPlace() {
        Column column = new Column(0, Column.Kind.MULTI, 16, Metric.DOT, Datatype.FLOAT32);
        try (PointStore store = TestStores.open(TestRows.config(directory, List.of(column)));
                StoreView view = store.newView()) {
            store.put(row.reset(0, 1, 1).putMulti(column, randomVectors(column)));
            store.publish();
            view.begin().value(0, column.id(), row).asSlice(8, 4).fill((byte) 0);
            RowScorer scorer = view.scorer(column, randomVectors(column));
            assertThatThrownBy(() -> scorer.similarity(0)).hasMessageContaining("checksum");
        }
    }

    @Test
    void replacedPayloadsTriggerCompactionWithoutNewRows() {
        try (PointStore store = TestStores.open(PointStoreConfig.of(directory, List.of(), 8 << 20))) {
            store.put(row.putPayload(new byte[600_000]));
            store.setPayload(row);
            store.publish();
            assertThat(StoreCompaction.shouldCompact(store, 100)).isFalse();
            store.setPayload(row);
            store.setPayload(row);
            store.publish();
            assertThat(StoreCompaction.shouldCompact(store, 100)).isTrue();
            assertThat(store.rowCount()).isOne();
        }
    }
}
