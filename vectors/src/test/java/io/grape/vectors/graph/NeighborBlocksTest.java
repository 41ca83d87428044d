package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.TestStores;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.roaringbitmap.RoaringBitmap;

class NeighborBlocksTest {
    private static final int DIMENSION = 120;
    private static final int ROWS = 3_000;
    private static final int K = 10;

    private final Random random = new Random(1);
    private final SearchParameters parameters = new SearchParameters().ef(32);
    private final float[][] basis =
            Stream.generate(() -> gaussian(random, 1)).limit(16).toArray(float[][]::new);

    @TempDir
    Path directory;

    private Column column;
    private PointStore store;
    private GraphIndexer indexer;

    private record Result(double recall, long visitedRows) {}

    @AfterEach
    void close() {
        indexer.close();
        store.close();
    }

    @Test
    void graphThatIsSearchedOftenScoresFewerNodesAtTheSameRecall() {
        load(Metric.COSINE, this::latent);
        List<float[]> queries = queries(this::latent);
        Result before = measure(queries);
        drain();
        assertThat(measure(queries)).as("a few searches build nothing").isEqualTo(before);

        buildBlocks();

        Result after = measure(queries);
        assertThat(after.visitedRows()).isLessThan(before.visitedRows() * 2 / 3);
        assertThat(after.recall()).isGreaterThan(before.recall() - 0.01);
    }

    @Tag("extended")
    @ParameterizedTest
    @EnumSource(names = {"DOT", "EUCLIDEAN"})
    void blocksThatAreOutdatedHideNoNewNeighbor(Metric metric) {
        load(metric, this::latent);
        List<float[]> queries = queries(this::latent);
        Result before = measure(queries);
        buildBlocks();

        // A worker inserts and consolidates, but leaves the blocks as they are.
        put(ROWS / 2, 2 * ROWS, this::latent);
        try (GraphIndexer worker = indexer.newWorker()) {
            while (worker.buildWork(100) > 0) {
                assertThat(worker.backlog()).isNotNegative();
            }
        }
        Result outdated = measure(queries);
        drain();
        Result refreshed = measure(queries);

        assertThat(List.of(outdated, refreshed)).allMatch(result -> result.recall() > before.recall() - 0.03);
        assertThat(refreshed.visitedRows()).isLessThan(before.visitedRows() * 2 / 3);
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({"20, 0", "20, 0.0001", "20, 0.02", "20, 0.2", "2, 0.01", "300, 0.05"})
    void clustersKeepTheirRecallWithAndWithoutAFilter(int clusters, double spread) {
        Supplier<float[]> clustered = () -> {
            float[] vector = gaussian(new Random(random.nextInt(clusters) * 7_919L), 1);
            float[] offset = latent();
            IntStream.range(0, DIMENSION).forEach(i -> vector[i] += (float) (spread * offset[i]));
            return vector;
        };
        load(Metric.EUCLIDEAN, clustered);
        List<float[]> queries = queries(clustered);
        RowFilter quarter = RowFilter.of(RoaringBitmap.bitmapOf(
                IntStream.range(0, ROWS / 4).map(i -> 4 * i).toArray()));
        Result before = measure(queries);
        parameters.filter(quarter).ef(K);
        Result filteredBefore = measure(queries);

        parameters.filter(null).ef(32);
        buildBlocks();

        assertThat(measure(queries).recall()).isGreaterThan(before.recall() - 0.01);
        parameters.filter(quarter).ef(K);
        assertThat(measure(queries).recall()).isGreaterThan(filteredBefore.recall() - 0.02);
    }

    @Tag("extended")
    @Test
    void blocksAreGivenUpWhenTheyOutgrowTheirMemoryAndReturnLater() {
        load(Metric.COSINE, this::latent);
        List<float[]> queries = queries(this::latent);
        long freeBytes = freeBytes();
        buildBlocks();
        Result with = measure(queries);
        assertThat(freeBytes()).isLessThan(freeBytes);

        long others = GraphMemory.NEIGHBOR_BLOCKS.reserveUpTo(Long.MAX_VALUE);
        try {
            put(ROWS, ROWS + 10, this::latent);
            drain();
        } finally {
            GraphMemory.NEIGHBOR_BLOCKS.release(others);
        }

        assertThat(freeBytes()).isEqualTo(freeBytes);
        assertThat(measure(queries).visitedRows()).isGreaterThan(with.visitedRows() * 3 / 2);
        buildBlocks();
        assertThat(measure(queries).recall()).isGreaterThan(with.recall() - 0.01);
        assertThat(measure(queries).visitedRows()).isLessThan(with.visitedRows() * 11 / 10);
        store.close();
        assertThat(freeBytes()).isEqualTo(freeBytes);
    }

    /** Memory is returned in whole pages, whose edges may fall between the list of a node and its codes. */
    @Tag("extended")
    @Test
    void blocksThatReturnRuleOutWhatNewOnesDo() {
        load(Metric.COSINE, this::latent);
        VectorGraph graph = TestStores.graphs(store).findFirst().orElseThrow();
        GraphMemory memory = new GraphMemory(1L << 30);
        NeighborBlocks returned = build(new NeighborBlocks(graph, graph.nodes(), memory));
        long taken = memory.reserveUpTo(Long.MAX_VALUE);
        put(ROWS, ROWS + 1, this::latent);
        drain();
        assertThat(build(returned).coveredNodes()).isZero();
        memory.release(taken);

        assertThat(ruledOut(graph, build(returned)))
                .hasSize(ROWS + 1 + NeighborBlocks.ENTRY_LISTS)
                .isEqualTo(ruledOut(graph, build(new NeighborBlocks(graph, graph.nodes(), memory))));
    }

    private static NeighborBlocks build(NeighborBlocks blocks) {
        IntStream.range(0, 1_024).forEach(_ -> blocks.onSearch());
        while (blocks.doWork() > 0) {
            assertThat(blocks.coveredNodes()).isNotNegative();
        }
        return blocks;
    }

    /** Returns the slots of each list that a threshold below all distances rules out. */
    private static int[] ruledOut(VectorGraph graph, NeighborBlocks blocks) {
        int[] list = new int[NodeLayout.MAX_DEGREE];
        try (NodeScorer scorer = new NodeScorer(graph.nodes(), graph.rows(), false)) {
            scorer.vector()[0] = 1;
            scorer.prepare(graph.transform());
            scorer.signs().setThreshold(0, 0);
            return IntStream.range(-NeighborBlocks.ENTRY_LISTS, blocks.coveredNodes())
                    .map(node -> {
                        blocks.readList(node, list);
                        int used = IntStream.range(0, list.length)
                                .filter(slot -> list[slot] != 0)
                                .map(slot -> 1 << slot)
                                .sum();
                        return used & blocks.ruleOut(node, scorer.signs(), list, new int[list.length]);
                    })
                    .toArray();
        }
    }

    private static long freeBytes() {
        long bytes = GraphMemory.NEIGHBOR_BLOCKS.reserveUpTo(Long.MAX_VALUE);
        GraphMemory.NEIGHBOR_BLOCKS.release(bytes);
        return bytes;
    }

    private void load(Metric metric, Supplier<float[]> vectors) {
        column = Column.dense(0, DIMENSION, metric);
        store = TestStores.open(PointStoreConfig.of(directory, List.of(column), 1L << 32));
        indexer = store.newIndexer(0, new GraphConfig(DIMENSION, 1 << 12, 64, 256, 1));
        put(0, ROWS, vectors);
        drain();
    }

    private void put(int from, int to, Supplier<float[]> vectors) {
        IntStream.range(from, to)
                .forEach(id -> store.put(new Row().reset(0, id, 1).putDense(column, vectors.get())));
        store.publish();
    }

    private void drain() {
        while (indexer.buildWork(100) > 0) {
            assertThat(indexer.backlog()).isNotNegative();
        }
    }

    private void buildBlocks() {
        try (StoreView view = store.newView().begin()) {
            IntStream.range(0, 1_024).forEach(_ -> view.search(column, latent(), K, new SearchParameters().ef(K)));
        }
        drain();
    }

    private Result measure(List<float[]> queries) {
        int found = 0;
        long visited = 0;
        try (StoreView view = store.newView().begin()) {
            for (float[] query : queries) {
                float worst = view.search(
                                column,
                                query,
                                K,
                                new SearchParameters().exact(true).filter(parameters.filter()))
                        .score(K - 1);
                Hits hits = view.search(column, query, K, parameters);
                assertThat(hits.count()).isEqualTo(K);
                for (int i = 0; i < K; i++) {
                    found += (column.metric().largerIsNearer() ? hits.score(i) >= worst : hits.score(i) <= worst)
                            ? 1
                            : 0;
                }
                visited += hits.visitedRows();
            }
        }
        return new Result((double) found / (K * queries.size()), visited / queries.size());
    }

    private static List<float[]> queries(Supplier<float[]> vectors) {
        return Stream.generate(vectors).limit(150).toList();
    }

    /** Returns a vector near a subspace of 16 dimensions. */
    private float[] latent() {
        float[] vector = gaussian(random, 0.1f);
        for (float[] direction : basis) {
            float weight = (float) random.nextGaussian() / 4;
            IntStream.range(0, DIMENSION).forEach(i -> vector[i] += weight * direction[i]);
        }
        return vector;
    }

    private static float[] gaussian(Random source, float deviation) {
        float[] vector = new float[DIMENSION];
        IntStream.range(0, DIMENSION).forEach(i -> vector[i] = deviation * (float) source.nextGaussian());
        return vector;
    }
}
