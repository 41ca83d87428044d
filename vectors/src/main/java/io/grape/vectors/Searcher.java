package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.recall.RecallAudit;
import io.grape.vectors.search.ExampleQuery;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchPlanner;
import io.grape.vectors.search.SearchStrategy;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.DenseVectors;
import java.lang.foreign.Arena;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Runs k-nearest-neighbor searches on one dense column, either exactly by scanning or approximately with its graph.
 * The record and vector of every result are verified.
 *
 * <p>A searcher is reusable, and results stay valid until the next search. It allocates only when k, {@code ef} or
 * the graph is larger than in any previous search, and for one cursor if the strategy is ACORN. Not thread-safe.
 */
final class Searcher implements Hits {
    /** Upper limit for both k and {@code ef}. */
    static final int MAX_K = 1 << 14;

    private final PointStore store;
    private final MappedView view;
    private final Column column;
    private final Arena arena = Arena.ofShared();
    private final float[] query;
    private final QueryDistance distance;
    private final TopK topK;
    private final RecallAudit audit;
    private final Row verified = new Row();
    private @Nullable ExactScorer exactScorer;
    private @Nullable GraphQuery graphQuery;
    private SearchStrategy strategy = SearchStrategy.EXACT_SCAN;
    private boolean largerIsBetter;
    private int defaultEf;
    private int effectiveEf;
    private long scannedRows;
    private long visitedRows;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    Searcher(PointStore store, MappedView view, Column column) {
        this.store = store;
        this.view = view;
        this.column = column;
        this.query = new float[column.dimension()];
        this.distance = new QueryDistance(column, arena);
        this.topK = new TopK(view);
        this.audit = store.recallAudit(column.id());
    }

    /**
     * Finds the k nearest points in the current snapshot of the view. Uses the graph if one exists, the parameters
     * permit it, and it is expected to be faster than a scan.
     */
    @HotPath
    void searchSnapshot(DirectBuffer vector, int offset, int k, SearchParameters parameters) {
        checkLimits(k, parameters.ef());
        for (int i = 0; i < query.length; i++) {
            query[i] = vector.getFloat(offset + i * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
        }
        QueryDistance.prepare(column, query);
        distance.setQuery(query);
        largerIsBetter = column.metric().largerIsNearer();
        float maxKey = Float.isNaN(parameters.scoreLimit()) ? Float.POSITIVE_INFINITY : orient(parameters.scoreLimit());
        topK.reset(k, maxKey);
        DenseVectors vectors = begin(parameters);
        if (vectors != null) {
            double effort = audit.effort(k, parameters);
            collect(vectors, k, effort, parameters);
            topK.sort();
            // A rare hard query, such as an outlier's own vector, barely moves the mean that lowered the ef.
            if (effort < 1 && effectiveEf > 0 && audit.isUnusual(k, parameters, this)) {
                topK.reset(k, maxKey);
                collect(vectors, k, 1, parameters);
                topK.sort();
            }
            verifyResults(parameters.meter());
            // A scan that only a high effort made the cheaper plan is audited too, or the effort could never fall
            // again.
            if (!isExact() || (defaultEf > 0 && scannedRows > SearchPlanner.graphCost(defaultEf))) {
                audit.offer(vector, offset, query.length * Float.BYTES, k, defaultEf, parameters, this);
            }
        }
    }

    /** Searches the current snapshot of the view by examples. Unlike a nearest search, this allocates. */
    void searchSnapshot(ExampleQuery examples, int k, SearchParameters parameters) {
        checkLimits(k, parameters.ef());
        largerIsBetter = true;
        topK.reset(k, Float.POSITIVE_INFINITY);
        DenseVectors vectors = begin(parameters);
        if (vectors == null) {
            return;
        }
        try (Arena buffers = Arena.ofConfined()) {
            ExampleSearch search = new ExampleSearch(view, column, vectors, examples, parameters, topK, buffers);
            GraphQuery graph = parameters.isExact() ? null : graphQuery();
            int indexedRows = graph == null ? 0 : graph.begin(view.rowCount());
            int ef = parameters.ef(k, defaultEf(k, indexedRows, 1), 1);
            try {
                if (graph != null && indexedRows > 0 && search.traverse(graph, indexedRows, k, ef)) {
                    strategy = parameters.filter() == null ? SearchStrategy.GRAPH : SearchStrategy.POST_FILTER;
                    effectiveEf = ef;
                    search.scan(indexedRows);
                } else if (parameters.isExact() || !search.collectFirstIds()) {
                    search.scan(0);
                }
            } finally {
                scannedRows = search.scannedRows();
                visitedRows = search.visitedRows() + (graph == null ? 0 : graph.visitedRows());
                view.addRowsRead(scannedRows + visitedRows);
            }
        }
        topK.sort();
        verifyResults(parameters.meter());
    }

    /** Starts a search, and returns the vectors, or null if the snapshot does not have the column. */
    @HotPath
    private @Nullable DenseVectors begin(SearchParameters parameters) {
        strategy = SearchStrategy.EXACT_SCAN;
        defaultEf = 0;
        effectiveEf = 0;
        scannedRows = 0;
        visitedRows = 0;
        DenseVectors vectors = view.dense(column.id());
        if (vectors != null && !store.damage().isEmpty()) {
            requireIntactCandidates(parameters.filter(), parameters.meter());
        }
        return vectors;
    }

    @HotPath
    private int defaultEf(int k, int indexedRows, double share) {
        return SearchPlanner.defaultEf(k, Math.min(indexedRows, view.size()), share);
    }

    /** Fails if an eligible vector is known to be damaged, because its score cannot show that it is not a result. */
    private void requireIntactCandidates(@Nullable RowFilter filter, WorkMeter meter) {
        store.damage().rows().filter(view::isLive).forEach(row -> {
            meter.charge(column.vectorBytes());
            try {
                view.read(row, column.id(), verified);
            } catch (DamagedPointException damage) {
                if (filter == null || filter.test(row)) {
                    throw damage;
                }
            }
        });
    }

    @HotPath
    private void collect(DenseVectors vectors, int k, double effort, SearchParameters parameters) {
        ExactScorer scorer = exactScorer(vectors);
        GraphQuery graph = graphQuery();
        scorer.begin(parameters);
        try {
            int indexedRows = graph == null ? 0 : graph.begin(view.rowCount());
            if (graph == null || indexedRows == 0) {
                scorer.collectRange(0, view.rowCount());
                return;
            }
            if (parameters.isExact()) {
                graph.searchExactly(query, k, view.size(), parameters, scorer);
            } else {
                defaultEf = defaultEf(k, indexedRows, parameters.share());
                int ef = parameters.ef(k, defaultEf, effort);
                strategy = graph.search(query, k, ef, view.size(), parameters, scorer);
            }
            effectiveEf = graph.ef();
            scannedRows = graph.scannedRows();
            visitedRows = graph.visitedRows();
        } finally {
            long scoredInBlocks = scorer.end();
            scannedRows += scoredInBlocks;
            view.addRowsRead(scoredInBlocks + (graph == null ? 0 : graph.visitedRows()));
        }
    }

    @HotPath
    private void verifyResults(WorkMeter meter) {

        // A separate pass lets the cache misses overlap.
        for (int i = 0; i < count(); i++) {
            prefetchSink += store.rows().files().rows().prefetch(topK.row(i));
        }
        for (int i = 0; i < count(); i++) {
            meter.charge(column.vectorBytes());
            view.read(topK.row(i), column.id(), verified);
        }
    }

    private ExactScorer exactScorer(DenseVectors vectors) {
        if (exactScorer == null) {
            exactScorer = new ExactScorer(view, column, vectors, distance, topK);
        }
        return exactScorer;
    }

    private @Nullable GraphQuery graphQuery() {
        StoreGraph graph = graphQuery == null ? store.graph(column.id()) : null;
        if (graph != null) {
            graphQuery = new GraphQuery(graph);
        }
        return graphQuery;
    }

    static void checkLimits(int k, int ef) {
        if (k < 1 || k > MAX_K) {
            throw new VectorsException(Reason.INVALID_K, "k must be between 1 and " + MAX_K + ", but was " + k);
        }
        if (ef < 0 || ef > MAX_K) {
            throw new VectorsException(Reason.INVALID_EF, "ef must be between 0 and " + MAX_K + ", but was " + ef);
        }
    }

    /** Converts between a score and a key of {@link TopK}, in either direction. */
    @HotPath
    private float orient(float value) {
        return largerIsBetter ? 0 - value : value;
    }

    @Override
    public int count() {
        return topK.count();
    }

    @Override
    public int row(int i) {
        return topK.row(Objects.checkIndex(i, count()));
    }

    @Override
    public float score(int i) {
        return orient(topK.key(Objects.checkIndex(i, count())));
    }

    @Override
    public boolean isExact() {
        return strategy == SearchStrategy.EXACT_SCAN;
    }

    @Override
    public SearchStrategy strategy() {
        return strategy;
    }

    @Override
    public int ef() {
        return effectiveEf;
    }

    @Override
    public long scannedRows() {
        return scannedRows;
    }

    @Override
    public long visitedRows() {
        return visitedRows;
    }

    void freeBuffers() {
        if (graphQuery != null) {
            graphQuery.close();
            graphQuery = null;
        }
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }
}
