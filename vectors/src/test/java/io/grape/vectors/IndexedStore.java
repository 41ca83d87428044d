package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import java.util.List;

/** A store with an indexer for each of its columns, all driven by the test's thread. */
record IndexedStore(PointStore points, List<GraphIndexer> indexers) implements AutoCloseable {
    private static final int K = 10;

    static IndexedStore open(Path directory, List<Column> columns) {
        return of(TestStores.open(config(directory, columns)));
    }

    static IndexedStore open(Path directory, StoreManifest manifest) {
        return of(PointStore.open(config(directory, List.of()), manifest, Runnable::run));
    }

    private static PointStoreConfig config(Path directory, List<Column> columns) {
        return PointStoreConfig.of(directory, columns, 1L << 32);
    }

    private static IndexedStore of(PointStore points) {
        return new IndexedStore(
                points,
                points.columns().stream()
                        .map(column -> points.newIndexer(column.id(), GraphConfig.of(column.dimension())))
                        .toList());
    }

    GraphIndexer indexer() {
        return indexers.getFirst();
    }

    void drain() {
        indexers.forEach(GraphSearchTest::drain);
    }

    /** Compacts and closes this store, and returns the fully indexed copy. */
    IndexedStore compactInto(Path directory, boolean rebuildsGraphs) {
        IndexedStore target = open(directory, StoreCompaction.targetManifest(points));
        StoreCompaction compaction = new StoreCompaction(points, target.points, rebuildsGraphs);
        assertThat(compaction.copy(Integer.MAX_VALUE)).isTrue();
        target.drain();
        compaction.finish();
        close();
        return target;
    }

    /** Returns the recall at 10 in the first column, and fails if a search has to scan. */
    double recall(List<float[]> queries, int ef) {
        boolean largerIsNearer = points.columns().getFirst().metric().largerIsNearer();
        int hits = 0;
        try (TestSearcher searcher = new TestSearcher(points)) {
            for (float[] query : queries) {
                searcher.search(buffer(query), 0, K);
                float limit = searcher.score(K - 1);
                searcher.search(buffer(query), 0, K, ef);
                assertThat(searcher.isExact()).isFalse();
                for (int rank = 0; rank < searcher.count(); rank++) {
                    hits += (largerIsNearer ? searcher.score(rank) >= limit : searcher.score(rank) <= limit) ? 1 : 0;
                }
            }
        }
        return (double) hits / (K * queries.size());
    }

    @Override
    public void close() {
        indexers.forEach(GraphIndexer::close);
        points.close();
    }
}
