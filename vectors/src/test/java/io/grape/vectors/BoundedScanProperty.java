package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.AddressSpace;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.roaringbitmap.RoaringBitmap;

/** Compares exact searches that use codes with those of a store that has the same rows and no graph. */
class BoundedScanProperty {
    private static final int ROWS = 6_000;
    private static final int RANK = 8;
    private static final int K = 10;
    private static final long SEED = Long.getLong("grape.test.seed", 1);

    private final Random random = new Random(SEED);
    private final List<float[]> vectors = new ArrayList<>();

    @TempDir
    private Path directory;

    private Column column;
    private float[][] basis;
    private PointStore indexed;
    private PointStore plain;
    private GraphIndexer indexer;

    enum Shape {
        LOW_RANK,
        TIGHT_CLUSTERS,
        COPIES,
        DRIFT,
        FAR_FROM_ORIGIN,
        UNEQUAL_NORMS,
        ZEROS_AND_GAPS,
        TINY,
        HUGE
    }

    /** Matches the same rows as a bitmap, but claims that listing them is expensive. */
    private record Predicate(RoaringBitmap rows) implements RowFilter {
        @Override
        public long estimate() {
            return rows.getLongCardinality();
        }

        @Override
        public boolean isExact() {
            return false;
        }

        @Override
        public boolean test(int row) {
            return rows.contains(row);
        }
    }

    @AfterEach
    void close() {
        indexer.close();
        indexed.close();
        plain.close();
    }

    @Test
    void codesRuleOutMostRows() {
        assertFewVectorsAreRead(Metric.COSINE);
    }

    @ParameterizedTest
    @EnumSource(names = {"DOT", "EUCLIDEAN"})
    @Tag("slow")
    void codesRuleOutMostRowsUnderOtherMetrics(Metric metric) {
        assertFewVectorsAreRead(metric);
    }

    private void assertFewVectorsAreRead(Metric metric) {
        load(Shape.LOW_RANK, metric, Datatype.FLOAT32, 128);

        assertThat(vectorsRead(new SearchParameters())).isLessThan(ROWS / 10);
        RowFilter half = RowFilter.of(RoaringBitmap.bitmapOfRange(ROWS / 4, 3 * ROWS / 4));
        assertThat(vectorsRead(new SearchParameters().filter(half))).isLessThan(ROWS / 10);
        assertSameResults(Shape.LOW_RANK);
    }

    static Stream<Arguments> columns() {
        List<Arguments> columns = new ArrayList<>();
        for (Metric metric : List.of(Metric.DOT, Metric.COSINE, Metric.EUCLIDEAN)) {
            Stream.of(Shape.values()).forEach(shape -> columns.add(Arguments.of(shape, metric, Datatype.FLOAT32)));
            columns.add(Arguments.of(Shape.ZEROS_AND_GAPS, metric, Datatype.FLOAT16));
            columns.add(Arguments.of(Shape.COPIES, metric, Datatype.UINT8));
        }
        columns.add(Arguments.of(Shape.LOW_RANK, Metric.MANHATTAN, Datatype.FLOAT32));
        return columns.stream();
    }

    @ParameterizedTest
    @MethodSource("columns")
    @Tag("extended")
    void resultsEqualThoseOfTheVectorsBitForBit(Shape shape, Metric metric, Datatype datatype) {
        random.setSeed(SEED + 31L * shape.ordinal() + metric.ordinal());
        load(shape, metric, datatype, random.nextInt(48, 140));
        assertSameResults(shape);

        for (int i = 0; i < ROWS / 10; i++) {
            int id = random.nextInt(ROWS);
            if (random.nextBoolean()) {
                put(id, vector(shape));
            } else {
                List.of(indexed, plain).forEach(store -> store.delete(0, id));
            }
        }
        List.of(indexed, plain).forEach(PointStore::publish);
        assertSameResults(shape);
        GraphSearchTest.drain(indexer);
        assertSameResults(shape);
    }

    @Test
    @Tag("extended")
    void damagedCodesChangeNoResult() throws IOException {
        load(Shape.LOW_RANK, Metric.COSINE, Datatype.FLOAT32, 64);

        damageCodes();

        assertThat(vectorsRead(new SearchParameters())).isGreaterThan(ROWS / 4);
        assertSameResults(Shape.LOW_RANK);
    }

    @Test
    @Tag("extended")
    void codesThatWereDamagedBeforeTheFirstExactSearchChangeNoResult() throws IOException {
        write(Shape.LOW_RANK, Metric.COSINE, Datatype.FLOAT32, 64);
        damageCodes();

        measureBounds();

        assertSameResults(Shape.LOW_RANK);
    }

    @Test
    @Tag("extended")
    void damagedVectorThatSeemsNearestIsReported() {
        load(Shape.LOW_RANK, Metric.COSINE, Datatype.FLOAT32, 64);
        float[] query = vector(Shape.LOW_RANK);
        try (TestSearcher searcher = new TestSearcher(indexed)) {
            searcher.search(buffer(query), 0, 1);
            long address = indexed.graph(0).rows().address((int) searcher.idLow(0));
            AddressSpace.ALL.set(VectorDecoder.FLOAT, address, Float.NaN);

            assertThatThrownBy(() -> searcher.search(buffer(query), 0, 1)).isInstanceOf(VectorsException.class);
        }
    }

    /** Replaces the levels of the first codes, and of some further ones in the first file, which has one cache line per code. */
    private void damageCodes() throws IOException {
        Path codes = indexed.graphDirectory(0).resolve("graph-0");
        try (RandomAccessFile file = new RandomAccessFile(codes.toFile(), "rw")) {
            byte[] levels = new byte[32];
            for (int row = 0; row < 4_096; row += row < 1_024 ? 1 : 40) {
                random.nextBytes(levels);
                file.seek(64L * (1 + row));
                file.write(levels);
            }
        }
    }

    private void load(Shape shape, Metric metric, Datatype datatype, int dimension) {
        write(shape, metric, datatype, dimension);
        measureBounds();
    }

    private void write(Shape shape, Metric metric, Datatype datatype, int dimension) {
        column = new Column(0, Column.Kind.DENSE, dimension, metric, datatype);
        basis = IntStream.range(0, RANK)
                .mapToObj(_ -> TestVectors.random(random, dimension))
                .toArray(float[][]::new);
        indexed = PointStore.create(PointStoreConfig.of(directory.resolve("indexed"), List.of(column), 1L << 32));
        plain = PointStore.create(PointStoreConfig.of(directory.resolve("plain"), List.of(column), 1L << 32));
        indexer = indexed.newIndexer(0, new GraphConfig(dimension, dimension % 3 == 0 ? 16 : 4_096, 32, 256, SEED));
        for (int id = 0; id < ROWS; id++) {
            put(id, shape == Shape.ZEROS_AND_GAPS && random.nextInt(10) == 0 ? null : vector(shape));
        }
        List.of(indexed, plain).forEach(PointStore::publish);
        GraphSearchTest.drain(indexer);
    }

    /** The first exact search asks for the bounds. */
    private void measureBounds() {
        vectorsRead(new SearchParameters());
        GraphSearchTest.drain(indexer);
    }

    private void put(int id, float[] vector) {
        Row row = new Row().reset(0, id, 1);
        if (vector != null) {
            row.putDense(column, vector);
            vectors.add(vector);
        }
        indexed.put(row);
        plain.put(row);
    }

    private float[] vector(Shape shape) {
        if (shape == Shape.COPIES && vectors.size() > 100 && random.nextInt(4) > 0) {
            return vectors.get(random.nextInt(100));
        }
        float[] latent = TestVectors.random(random, RANK);
        float[] centre = basis[random.nextInt(RANK)];
        double norm = Math.pow(10, random.nextDouble(-3, 3));
        boolean isOther = random.nextInt(4) == 0;
        float[] vector = new float[column.dimension()];
        for (int i = 0; i < vector.length; i++) {
            double value = 0.1 * random.nextGaussian();
            for (int j = 0; j < RANK; j++) {
                value += latent[j] * basis[j][i];
            }
            value = switch (shape) {
                case LOW_RANK, COPIES -> value;
                case TIGHT_CLUSTERS -> centre[i] + 1e-4 * value;
                case DRIFT -> value + (vectors.size() < ROWS / 4 ? 0 : 40);
                case FAR_FROM_ORIGIN -> value + 1e6;
                case UNEQUAL_NORMS -> value * norm;
                case ZEROS_AND_GAPS -> isOther ? 0 : value;
                case TINY -> value * (isOther ? 1e-41 : 1e-22);
                case HUGE -> value * 1e16;
            };
            vector[i] = column.datatype() == Datatype.UINT8
                    ? Math.clamp(Math.round(128 + 16 * value), 0, 255)
                    : (float) value;
        }
        return vector;
    }

    private long vectorsRead(SearchParameters parameters) {
        try (TestSearcher searcher = new TestSearcher(indexed)) {
            searcher.search(buffer(vectors.get(ROWS / 2)), 0, K, parameters.exact(true));
            return searcher.scannedRows();
        }
    }

    private void assertSameResults(Shape shape) {
        try (TestSearcher actual = new TestSearcher(indexed);
                TestSearcher expected = new TestSearcher(plain)) {
            for (int i = 0; i < 40; i++) {
                float[] query = random.nextBoolean() ? vector(shape) : vectors.get(random.nextInt(vectors.size()));
                int k = List.of(1, K, 30).get(random.nextInt(3));
                SearchParameters parameters = new SearchParameters().exact(true).filter(filter());
                List<String> results = results(expected, query, k, parameters);
                if (random.nextInt(4) == 0) {
                    // A limit that equals a score puts a row exactly on the threshold.
                    parameters.scoreLimit(expected.score(k / 2));
                    results = results(expected, query, k, parameters);
                }

                assertThat(results(actual, query, k, parameters))
                        .as("seed %d, query %d", SEED, i)
                        .isEqualTo(results);
                assertThat(actual.isExact()).isTrue();
            }
        }
    }

    private RowFilter filter() {
        RoaringBitmap rows = new RoaringBitmap();
        int kind = random.nextInt(6);
        for (int row = 0; row < indexed.rowCount(); row++) {
            double share = kind == 0 ? 0.9 : kind == 1 && row / 500 % 2 == 0 ? 0.02 : kind == 1 ? 0.92 : 0.46;
            if (random.nextDouble() < share) {
                rows.add(row);
            }
        }
        return kind < 3 ? RowFilter.of(rows) : kind == 3 ? new Predicate(rows) : null;
    }

    private static List<String> results(TestSearcher searcher, float[] query, int k, SearchParameters parameters) {
        return IntStream.range(0, searcher.search(buffer(query), 0, k, parameters))
                .mapToObj(i -> searcher.idLow(i) + " " + Float.toHexString(searcher.score(i)))
                .toList();
    }
}
