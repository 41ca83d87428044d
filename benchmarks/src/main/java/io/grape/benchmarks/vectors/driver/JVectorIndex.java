package io.grape.benchmarks.vectors.driver;

import io.github.jbellis.jvector.disk.ReaderSupplier;
import io.github.jbellis.jvector.disk.ReaderSupplierFactory;
import io.github.jbellis.jvector.graph.GraphIndexBuilder;
import io.github.jbellis.jvector.graph.GraphSearcher;
import io.github.jbellis.jvector.graph.ImmutableGraphIndex;
import io.github.jbellis.jvector.graph.ImmutableGraphIndex.ScoringView;
import io.github.jbellis.jvector.graph.ListRandomAccessVectorValues;
import io.github.jbellis.jvector.graph.RandomAccessVectorValues;
import io.github.jbellis.jvector.graph.SearchResult;
import io.github.jbellis.jvector.graph.disk.OnDiskGraphIndex;
import io.github.jbellis.jvector.graph.disk.OnDiskGraphIndexWriter;
import io.github.jbellis.jvector.graph.disk.feature.Feature;
import io.github.jbellis.jvector.graph.disk.feature.FeatureId;
import io.github.jbellis.jvector.graph.disk.feature.FusedPQ;
import io.github.jbellis.jvector.graph.disk.feature.InlineVectors;
import io.github.jbellis.jvector.graph.similarity.BuildScoreProvider;
import io.github.jbellis.jvector.graph.similarity.DefaultSearchScoreProvider;
import io.github.jbellis.jvector.quantization.PQVectors;
import io.github.jbellis.jvector.quantization.ProductQuantization;
import io.github.jbellis.jvector.util.Bits;
import io.github.jbellis.jvector.vector.VectorSimilarityFunction;
import io.github.jbellis.jvector.vector.VectorizationProvider;
import io.github.jbellis.jvector.vector.types.VectorFloat;
import io.github.jbellis.jvector.vector.types.VectorTypeSupport;
import io.grape.benchmarks.vectors.data.FloatRows;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * JVector's hierarchical on-disk graph with fused product quantization and inline full-precision vectors, using
 * maximum degree 32 and {@code efConstruction} 200. Candidates are reranked exactly, as the JVector documentation
 * recommends.
 */
final class JVectorIndex implements Index {
    private static final int MAX_DEGREE = 32;
    private static final int EF_CONSTRUCTION = 200;
    private static final float OVERFLOW = 1.2f;
    private static final float ALPHA = 1.2f;
    private static final int CLUSTERS = 256;
    /** PQ subspaces have two dimensions for vectors below this dimension, and four otherwise. */
    private static final int SMALL_DIMENSION = 200;

    private static final VectorTypeSupport TYPES =
            VectorizationProvider.getInstance().getVectorTypeSupport();

    private final Job job;
    private final VectorSimilarityFunction similarity;
    private @Nullable ReaderSupplier reader;
    private @Nullable OnDiskGraphIndex graph;
    private @Nullable GraphSearcher searcher;

    JVectorIndex(Job job) {
        this.job = job;
        this.similarity = job.metric() == Metric.EUCLIDEAN
                ? VectorSimilarityFunction.EUCLIDEAN
                : VectorSimilarityFunction.DOT_PRODUCT;
    }

    private Path file() {
        return job.directory().resolve("graph");
    }

    @Override
    @SuppressWarnings("deprecation") // the replacement API has no hierarchy option
    public void build(int threads) throws IOException {
        RandomAccessVectorValues vectors = vectors();
        int subspaces = job.dimension() / (job.dimension() < SMALL_DIMENSION ? 2 : 4);
        BuildScoreProvider scores = BuildScoreProvider.randomAccessScoreProvider(vectors, similarity);
        try (ForkJoinPool pool = new ForkJoinPool(threads);
                GraphIndexBuilder builder = new GraphIndexBuilder(
                        scores,
                        job.dimension(),
                        MAX_DEGREE,
                        EF_CONSTRUCTION,
                        OVERFLOW,
                        ALPHA,
                        true,
                        true,
                        pool,
                        pool)) {
            ImmutableGraphIndex builtGraph = builder.build(vectors);
            ProductQuantization pq = ProductQuantization.compute(
                    vectors, subspaces, CLUSTERS, job.metric() == Metric.EUCLIDEAN, -1, pool, pool);
            PQVectors codes = pq.encodeAll(vectors, pool);
            write(builtGraph, vectors, pq, codes);
        }
    }

    private void write(
            ImmutableGraphIndex builtGraph, RandomAccessVectorValues vectors, ProductQuantization pq, PQVectors codes)
            throws IOException {
        try (OnDiskGraphIndexWriter writer = new OnDiskGraphIndexWriter.Builder(builtGraph, file())
                        .with(new InlineVectors(job.dimension()))
                        .with(new FusedPQ(MAX_DEGREE, pq))
                        .build();
                ImmutableGraphIndex.View view = builtGraph.getView()) {
            Map<FeatureId, IntFunction<Feature.State>> states = new EnumMap<>(FeatureId.class);
            states.put(FeatureId.INLINE_VECTORS, node -> new InlineVectors.State(vectors.getVector(node)));
            states.put(FeatureId.FUSED_PQ, node -> new FusedPQ.State(view, codes, node));
            writer.write(states);
        }
    }

    private RandomAccessVectorValues vectors() throws IOException {
        FloatRows rows = FloatRows.map(job.baseFile(), job.dimension());
        List<VectorFloat<?>> vectors = new ArrayList<>(job.rows());
        for (int i = 0; i < job.rows(); i++) {
            float[] vector = new float[job.dimension()];
            rows.read(i, vector);
            vectors.add(TYPES.createFloatVector(vector));
        }
        return new ListRandomAccessVectorValues(vectors, job.dimension());
    }

    @Override
    public void open() throws IOException {
        ReaderSupplier supplier = ReaderSupplierFactory.open(file());
        OnDiskGraphIndex loaded = OnDiskGraphIndex.load(supplier);
        reader = supplier;
        graph = loaded;
        searcher = new GraphSearcher(loaded);
    }

    @Override
    public int search(float[] query, int ef, int[] resultIds) {
        GraphSearcher current = searcher;
        if (current == null) {
            throw new IllegalStateException("index is not open");
        }
        VectorFloat<?> vector = TYPES.createFloatVector(query);
        ScoringView view = (ScoringView) current.getView();
        DefaultSearchScoreProvider scores = new DefaultSearchScoreProvider(
                view.approximateScoreFunctionFor(vector, similarity), view.rerankerFor(vector, similarity));
        SearchResult result = current.search(scores, resultIds.length, Math.max(ef, resultIds.length), 0, 0, Bits.ALL);
        SearchResult.NodeScore[] nearest = result.getNodes();
        for (int i = 0; i < nearest.length; i++) {
            resultIds[i] = nearest[i].node;
        }
        return nearest.length;
    }

    @Override
    public void close() throws IOException {
        if (searcher != null) {
            searcher.close();
        }
        if (graph != null) {
            graph.close();
        }
        if (reader != null) {
            reader.close();
        }
    }
}
