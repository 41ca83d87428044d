package io.grape.benchmarks.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchPlanner;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.search.TopKnnCollector;
import org.apache.lucene.util.VectorUtil;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.apache.lucene.util.hnsw.HnswGraphBuilder;
import org.apache.lucene.util.hnsw.HnswGraphSearcher;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;
import org.roaringbitmap.RoaringBitmap;

/** A store with default settings, and its recall@10 against exact search. Equal distances count as hits. */
final class RecallFixture implements AutoCloseable {
    private static final int K = 10;

    private final Metric metric;
    private final int dimension;
    private final Column column;
    private final PointStoreConfig config;
    private final Map<Long, float[]> points = new LinkedHashMap<>();
    private PointStore store;
    private GraphIndexer indexer;

    /** Averages over the queries. */
    record Result(double recall, long visitedRows) {}

    RecallFixture(Path directory, int dimension, Metric metric) {
        this.metric = metric;
        this.dimension = dimension;
        this.column = Column.dense(0, dimension, metric);
        this.config = PointStoreConfig.of(directory, List.of(column), 1L << 32);
        open(PointStore.create(config));
    }

    private void open(PointStore opened) {
        store = opened;
        indexer = store.newIndexer(0, GraphConfig.of(dimension));
    }

    void put(long id, float[] vector) {
        store.put(new Row().reset(0, id, 1).putDense(column, buffer(vector), 0));
        store.publishInBulk();
        points.remove(id);
        points.put(id, vector);
    }

    void delete(long id) {
        store.delete(0, id);
        store.publishInBulk();
        points.remove(id);
    }

    /** Indexes a few rows and quantizes the others, which is the state soon after a bulk load. */
    void quantizeBacklog() {
        indexer.expectSearches();
        indexer.buildWork(300);
        for (int i = 0; i < 40; i++) {
            indexer.buildWork(0);
        }
    }

    void index() {
        while (indexer.buildWork(1_000) > 0) {
            Thread.onSpinWait();
        }
    }

    void indexInParallel(int threads) {
        try (ExecutorService pool = Executors.newCachedThreadPool()) {
            List<CompletableFuture<Void>> workers = Stream.generate(() -> CompletableFuture.runAsync(
                            () -> {
                                try (GraphIndexer worker = indexer.newWorker()) {
                                    while (indexer.backlog() > 0) {
                                        if (worker.buildWork(1) == 0) {
                                            LockSupport.parkNanos(100_000);
                                        }
                                    }
                                }
                            },
                            pool))
                    .limit(threads - 1L)
                    .toList();
            while (indexer.backlog() > 0) {
                index();
            }
            workers.forEach(CompletableFuture::join);
        }
    }

    void restart() {
        StoreManifest saved = store.captureManifest(1);
        indexer.checkpoint();
        close();
        open(PointStore.open(config, saved, Runnable::run));
    }

    Result measure(List<float[]> queries) {
        double hits = 0;
        long visited = 0;
        try (StoreView view = store.newView().begin()) {
            for (float[] query : queries) {
                double limit = kthDistance(view, query, new SearchParameters());
                // Without an ef, a sweep would hide the faults of a small graph.
                Hits found = view.search(
                        column, query, K, new SearchParameters().ef(SearchPlanner.defaultEf(K, points.size())));
                assertThat(found.count()).isEqualTo(K);
                visited += found.isExact() ? points.size() : found.visitedRows();
                hits += countHits(ids(view, found), query, limit);
            }
        }
        return new Result(hits / (K * queries.size()), visited / queries.size());
    }

    /**
     * Returns the recall among a random share of the points other than the query's nearest. Requires that ids equal row
     * numbers.
     */
    double filteredRecall(List<float[]> queries, double share, int excluded) {
        RoaringBitmap sample = new RoaringBitmap();
        SplittableRandom random = new SplittableRandom(1);
        IntStream.range(0, points.size())
                .filter(row -> random.nextDouble() < share)
                .forEach(sample::add);
        double hits = 0;
        try (StoreView view = store.newView().begin()) {
            for (float[] query : queries) {
                RoaringBitmap matches = sample.clone();
                ids(view, view.search(column, query, excluded, new SearchParameters().exact(true)))
                        .forEach(id -> matches.remove((int) id));
                SearchParameters parameters = new SearchParameters().filter(RowFilter.of(matches));
                double limit = kthDistance(view, query, parameters);
                Hits found = view.search(column, query, K, parameters.exact(false));
                assertThat(found.count()).isEqualTo(K);
                hits += countHits(ids(view, found), query, limit);
            }
        }
        return hits / (K * queries.size());
    }

    /** Returns the recall of a new full-precision Lucene HNSW graph of the live points, with M=16 and ef=64. */
    double luceneRecall(List<float[]> queries) throws IOException {
        List<float[]> vectors = List.copyOf(points.values());
        List<float[]> indexed = vectors.stream().map(this::normalized).toList();
        HnswGraph graph = HnswGraphBuilder.create(new LuceneScorer(indexed, indexed.getFirst()), 16, 100, 1)
                .build(vectors.size());
        double hits = 0;
        try (StoreView view = store.newView().begin()) {
            for (float[] query : queries) {
                double limit = kthDistance(view, query, new SearchParameters());
                var collector = new TopKnnCollector(64, Integer.MAX_VALUE);
                HnswGraphSearcher.search(new LuceneScorer(indexed, normalized(query)), collector, graph, null);
                hits += Arrays.stream(collector.topDocs().scoreDocs)
                        .limit(K)
                        .filter(hit -> distance(query, vectors.get(hit.doc)) <= limit)
                        .count();
            }
        }
        return hits / (K * queries.size());
    }

    private static LongStream ids(StoreView view, Hits found) {
        return IntStream.range(0, found.count()).mapToLong(i -> view.idLow(found.row(i)));
    }

    private long countHits(LongStream ids, float[] query, double limit) {
        return ids.distinct()
                .filter(id -> distance(query, points.get(id)) <= limit)
                .count();
    }

    private double kthDistance(StoreView view, float[] query, SearchParameters parameters) {
        return ids(view, view.search(column, query, K, parameters.exact(true)))
                .mapToDouble(id -> distance(query, points.get(id)))
                .max()
                .orElseThrow();
    }

    private double distance(float[] query, float[] vector) {
        double sum = 0;
        double squaredNorm = Double.MIN_NORMAL;
        for (int i = 0; i < dimension; i++) {
            double value = vector[i];
            squaredNorm += value * value;
            sum += switch (metric) {
                case DOT, COSINE -> -value * query[i];
                case EUCLIDEAN -> (value - query[i]) * (value - query[i]);
                case MANHATTAN -> Math.abs(value - query[i]);
            };
        }
        return metric == Metric.COSINE ? sum / Math.sqrt(squaredNorm) : sum;
    }

    private float[] normalized(float[] vector) {
        return metric == Metric.COSINE ? VectorUtil.l2normalize(vector.clone(), false) : vector;
    }

    private static UnsafeBuffer buffer(float[] vector) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[vector.length * Float.BYTES]);
        for (int i = 0; i < vector.length; i++) {
            buffer.putFloat(i * Float.BYTES, vector[i]);
        }
        return buffer;
    }

    @Override
    public void close() {
        indexer.close();
        store.close();
    }

    private final class LuceneScorer implements RandomVectorScorerSupplier, UpdateableRandomVectorScorer {
        private final List<float[]> vectors;
        private float[] query;

        LuceneScorer(List<float[]> vectors, float[] query) {
            this.vectors = vectors;
            this.query = query;
        }

        @Override
        public float score(int node) {
            float[] vector = vectors.get(node);
            return switch (metric) {
                case DOT -> VectorSimilarityFunction.MAXIMUM_INNER_PRODUCT.compare(query, vector);
                case COSINE -> VectorSimilarityFunction.DOT_PRODUCT.compare(query, vector);
                case EUCLIDEAN -> VectorSimilarityFunction.EUCLIDEAN.compare(query, vector);
                case MANHATTAN -> (float) (1 / (1 + distance(query, vector)));
            };
        }

        @Override
        public int maxOrd() {
            return vectors.size();
        }

        @Override
        public void setScoringOrdinal(int node) {
            query = vectors.get(node);
        }

        @Override
        public LuceneScorer scorer() {
            return copy();
        }

        @Override
        public LuceneScorer copy() {
            return new LuceneScorer(vectors, query);
        }
    }
}
