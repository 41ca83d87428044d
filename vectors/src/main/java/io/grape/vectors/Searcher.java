package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorParams;
import io.grape.vectors.model.VectorValidator;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.query.RowFilter;
import io.grape.vectors.query.SearchParameters;
import io.grape.vectors.query.SearchStrategy;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.Segment;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Runs k-nearest-neighbor searches over a snapshot of a store, either exactly by scanning or approximately with the
 * graph index.
 *
 * <p>A searcher is reusable, and results stay valid until the next search. It allocates only when k, {@code ef} or
 * the graph is larger than in any previous search. Not thread-safe.
 */
public final class Searcher implements AutoCloseable {
    /** Upper limit for both k and {@code ef}. */
    public static final int MAX_K = 1 << 14;

    /** Default candidate list size. Twice k is used if that is larger. */
    public static final int DEFAULT_EF = 128;

    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final VectorValidator validator = new VectorValidator();
    private final PointStore store;
    private final VectorParams vectorParams;
    private final ReaderPins.Pin pin;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment query;
    private final float[] queryValues;
    private final ExactScorer scorer;
    private final SearchParameters defaultParams = new SearchParameters();
    private @Nullable GraphQuery graphQuery;
    private SearchStrategy strategy = SearchStrategy.EXACT_SCAN;
    private int effectiveEf;

    Searcher(PointStore store, DistanceKernel kernel) {
        this.store = store;
        this.vectorParams = store.params();
        this.pin = store.pins().newPin();
        this.query = arena.allocate(
                DistanceKernel.strideBytes(vectorParams.dimension()), DistanceKernel.ROW_ALIGNMENT_BYTES);
        this.queryValues = new float[vectorParams.dimension()];
        this.scorer = new ExactScorer(store.rowVectors(), vectorParams, kernel, query);
    }

    /**
     * Finds the exact k nearest points, nearest first. Ties are broken by unsigned id.
     *
     * @param vector buffer with {@code dimension} little-endian float32 values at {@code offset}
     * @param k maximum number of results, from 1 to {@value #MAX_K}
     * @return the number of results, also available from {@link #count}
     * @throws VectorsException with INVALID_K, INVALID_VECTOR or STORE_CLOSED
     */
    @HotPath
    public int search(DirectBuffer vector, int offset, int k) {
        return search(vector, offset, k, defaultParams.reset().exact(true));
    }

    /**
     * Finds the approximate k nearest points by searching the graph and scanning the unindexed rows. Falls back to
     * exact search if there is no graph or it yields too few results; see {@link #isExact}.
     *
     * @param ef candidate list size, raised to k if smaller; larger values trade speed for recall
     * @return the number of results, also available from {@link #count}
     * @throws VectorsException with INVALID_K, INVALID_EF, INVALID_VECTOR or STORE_CLOSED
     */
    @HotPath
    public int search(DirectBuffer vector, int offset, int k, int ef) {
        return search(vector, offset, k, defaultParams.reset().ef(ef));
    }

    /**
     * Finds the k nearest points subject to the given parameters. Uses the graph if one exists, the parameters permit
     * it, and it is expected to be faster than a scan.
     *
     * <p>A search with an id allowlist reads the latest version of each point. All other searches read a single
     * snapshot.
     *
     * @param searchParams search options; not modified, and reusable once this method returns
     * @return the number of results, also available from {@link #count}
     * @throws VectorsException with INVALID_K, INVALID_EF, INVALID_VECTOR or STORE_CLOSED
     */
    @HotPath
    public int search(DirectBuffer vector, int offset, int k, SearchParameters searchParams) {
        checkK(k);
        checkEf(searchParams.ef());
        prepareQuery(vector, offset);
        scorer.begin(k, searchParams);
        strategy = SearchStrategy.EXACT_SCAN;
        effectiveEf = 0;
        store.enter(pin);
        try {
            execute(k, searchParams);
        } finally {
            pin.leave();
        }
        scorer.topK().sort();
        return scorer.topK().count();
    }

    @HotPath
    private void execute(int k, SearchParameters searchParams) {
        IdMap ids = searchParams.idFilterMode() == SearchParameters.IdFilterMode.ALLOWED ? store.idMapIfReady() : null;
        if (ids != null) {
            scorer.scoreAllowedIds(ids, store.rows().segmentsAcquire());
            return;
        }
        GraphQuery graph =
                searchParams.isExact() || searchParams.idFilterMode() == SearchParameters.IdFilterMode.ALLOWED
                        ? null
                        : graphQuery();
        int indexedRows = graph == null ? 0 : graph.begin();
        long snapshot = store.rows().publishedAcquire();
        Segment[] segments = store.rows().segmentsAcquire();
        RoaringBitmap allowed = searchParams.rows();
        long candidateCount = allowed == null ? store.rows().rowCount() : allowed.getLongCardinality();
        if (graph == null || indexedRows == 0 || scorer.stopIfExpired()) {
            scorer.scanAll(segments, snapshot, allowed, candidateCount);
            return;
        }
        scorer.snapshot(segments, snapshot);
        strategy = graph.search(
                queryValues,
                k,
                baseEf(k, searchParams),
                store.size(),
                allowed == null ? searchParams.filter() : RowFilter.of(allowed),
                scorer,
                searchParams.meter());
        effectiveEf = graph.ef();
        scorer.addScanned((int) graph.scannedRows());
    }

    /** Returns the strategy of the last search. */
    public SearchStrategy strategy() {
        return strategy;
    }

    /** Returns the number of rows that the last search through the index scored, by estimate or exactly. */
    public long visitedRows() {
        return graphQuery == null ? 0 : graphQuery.visitedRows();
    }

    @HotPath
    private static int baseEf(int k, SearchParameters searchParams) {
        return searchParams.ef() == SearchParameters.DEFAULT_EF
                ? Math.min(MAX_K, Math.max(DEFAULT_EF, 2 * k))
                : Math.max(k, searchParams.ef());
    }

    private @Nullable GraphQuery graphQuery() {
        StoreGraph graph = store.graph();
        if (graphQuery == null && graph != null) {
            graphQuery = new GraphQuery(graph, store.rowVectors());
        }
        return graphQuery;
    }

    /**
     * Validates the query and copies it off-heap. For cosine, the query is normalized here; rows are scaled by their
     * stored inverse norm during scoring.
     */
    @HotPath
    private void prepareQuery(DirectBuffer vector, int offset) {
        double squaredNorm = validator.squaredNorm(vector, offset, vectorParams.dimension());
        VectorValidator.Result result = VectorValidator.classify(squaredNorm, vectorParams.metric());
        if (result != VectorValidator.Result.OK) {
            rejectVector(result);
        }
        float scale = vectorParams.metric() == Metric.COSINE ? (float) (1.0 / Math.sqrt(squaredNorm)) : 1;
        for (int i = 0; i < queryValues.length; i++) {
            queryValues[i] = vector.getFloat(offset + (i << 2), ByteOrder.LITTLE_ENDIAN) * scale;
        }
        MemorySegment.copy(queryValues, 0, query, FLOAT, 0, queryValues.length);
    }

    private static void rejectVector(VectorValidator.Result result) {
        throw new VectorsException(Reason.INVALID_VECTOR, "invalid query vector: " + result);
    }

    private static void checkK(int k) {
        if (k < 1 || k > MAX_K) {
            throw new VectorsException(Reason.INVALID_K, "k must be between 1 and " + MAX_K + ", but was " + k);
        }
    }

    private static void checkEf(int ef) {
        if (ef < 0 || ef > MAX_K) {
            throw new VectorsException(Reason.INVALID_EF, "ef must be between 0 and " + MAX_K + ", but was " + ef);
        }
    }

    /** Returns the number of results of the last search. */
    public int count() {
        return scorer.topK().count();
    }

    /** Returns the high 64 bits of the id of result {@code i}. */
    public long idHigh(int i) {
        return scorer.topK().idHigh(Objects.checkIndex(i, count()));
    }

    /** Returns the low 64 bits of the id of result {@code i}. */
    public long idLow(int i) {
        return scorer.topK().idLow(Objects.checkIndex(i, count()));
    }

    /** Returns the version of result {@code i}. */
    public long version(int i) {
        return scorer.topK().version(Objects.checkIndex(i, count()));
    }

    /** Returns the score of result {@code i}, as defined by the store's {@link Metric}. */
    public float score(int i) {
        float key = scorer.topK().key(Objects.checkIndex(i, count()));
        return vectorParams.metric() == Metric.EUCLIDEAN ? (float) Math.sqrt(key) : 0 - key;
    }

    /** Returns whether the last search is guaranteed to have found the k nearest points that pass its filters. */
    public boolean isExact() {
        return strategy == SearchStrategy.EXACT_SCAN && scorer.isComplete();
    }

    /** Returns whether the last search finished before its deadline. */
    public boolean isComplete() {
        return scorer.isComplete();
    }

    /**
     * Returns the {@code ef} of the last search after scaling for deletions and filters, or 0 if the graph was not
     * used.
     */
    public int ef() {
        return effectiveEf;
    }

    /**
     * Returns the number of rows that the last search scanned, including deleted rows but excluding visited graph
     * nodes.
     */
    public long scannedRows() {
        return scorer.scanned();
    }

    /** Frees the query buffer and releases the reader pin. */
    @Override
    public void close() {
        pin.close();
        if (graphQuery != null) {
            graphQuery.close();
            graphQuery = null;
        }
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }
}
