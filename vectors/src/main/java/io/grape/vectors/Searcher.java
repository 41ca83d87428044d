package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorCheck;
import io.grape.vectors.model.VectorShape;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.query.SearchParameters;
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
    public static final int DEFAULT_BEAM = 128;

    /**
     * Maximum factor by which {@code ef} grows to compensate for deleted nodes. Graph maintenance keeps their share
     * low.
     */
    private static final int MOST_WIDENED = 2;

    /** Cost model: the number of rows that can be scored exactly for the cost of one unit of {@code ef}. */
    private static final int ROWS_A_STEP = 6;

    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final VectorCheck check = new VectorCheck();
    private final PointStore store;
    private final VectorShape shape;
    private final ReaderPins.Pin pin;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment query;
    private final float[] components;
    private final RowScan scan;
    private final SearchParameters usual = new SearchParameters();
    private @Nullable GraphQuery graphQuery;
    private boolean exact;
    private int beamUsed;

    Searcher(PointStore store, DistanceKernel kernel) {
        this.store = store;
        this.shape = store.shape();
        this.pin = store.pins().newPin();
        this.query = arena.allocate(DistanceKernel.strideBytes(shape.dimension()), DistanceKernel.ROW_ALIGNMENT_BYTES);
        this.components = new float[shape.dimension()];
        this.scan = new RowScan(store.rowVectors(), shape, kernel, query);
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
        return search(vector, offset, k, usual.reset().exact(true));
    }

    /**
     * Finds the approximate k nearest points by searching the graph and scanning the unindexed rows. Falls back to
     * exact search if there is no graph or it yields too few results; see {@link #exact}.
     *
     * @param beam candidate list size, raised to k if smaller; larger values trade speed for recall
     * @return the number of results, also available from {@link #count}
     * @throws VectorsException with INVALID_K, INVALID_EF, INVALID_VECTOR or STORE_CLOSED
     */
    @HotPath
    public int search(DirectBuffer vector, int offset, int k, int beam) {
        return search(vector, offset, k, usual.reset().beam(beam));
    }

    /**
     * Finds the k nearest points subject to the given parameters. Uses the graph if one exists, the parameters permit
     * it, and it is expected to be faster than a scan.
     *
     * <p>A search with an id allowlist reads the latest version of each point. All other searches read a single
     * snapshot.
     *
     * @param how search options; not modified, and reusable once this method returns
     * @return the number of results, also available from {@link #count}
     * @throws VectorsException with INVALID_K, INVALID_EF, INVALID_VECTOR or STORE_CLOSED
     */
    @HotPath
    public int search(DirectBuffer vector, int offset, int k, SearchParameters how) {
        requireK(k);
        requireBeam(how.beam());
        prepareQuery(vector, offset);
        scan.begin(k, how);
        exact = true;
        beamUsed = 0;
        store.enter(pin);
        try {
            find(k, how);
        } finally {
            pin.leave();
        }
        scan.best().sort();
        return scan.best().count();
    }

    @HotPath
    private void find(int k, SearchParameters how) {
        IdMap ids = how.idsMean() == SearchParameters.Ids.ALLOWED ? store.idMapIfReady() : null;
        if (ids != null) {
            scan.lookUp(ids, store.rows().segmentsAcquire());
            return;
        }
        GraphQuery graph = how.isExact() || how.idsMean() == SearchParameters.Ids.ALLOWED ? null : graphQuery();
        int linked = graph == null ? 0 : graph.begin();
        long snapshot = store.rows().publishedAcquire();
        Segment[] segments = store.rows().segmentsAcquire();
        RoaringBitmap allowed = how.rows();
        long among = allowed == null ? store.rows().rowCount() : allowed.getLongCardinality();
        int width = graph == null || linked == 0 ? 0 : width(k, how);
        int beam = graph == null || linked == 0
                ? 0
                : filteredBeam(amongLive(width, graph.nodeCount(), linked), allowed, among);
        if (graph == null || beam == 0) {
            scan.scanAll(segments, snapshot, allowed, among);
            return;
        }
        exact = false;
        beamUsed = beam;
        // Oversample by the number of candidates that the filters are expected to reject.
        int nearest = (int) Math.min(MAX_K, (long) k * beam / width + how.ids().size());
        int found = scan.stopIfExpired() ? 0 : graph.search(components, k, nearest, beam, scan, segments, snapshot);
        // Scan after the graph search, whose results provide the bound for pruning unindexed rows.
        graph.scanTail(linked, beam, scan, segments, snapshot);
        graph.scanLost(scan, segments, snapshot);
        if (scan.isComplete() && lacks(k, found, how, among)) {
            scan.beginAgain(k);
            scan.scanAll(segments, snapshot, allowed, among);
            exact = true;
        }
    }

    @HotPath
    private static int width(int k, SearchParameters how) {
        return how.beam() == SearchParameters.DEFAULT_BEAM
                ? Math.min(MAX_K, Math.max(DEFAULT_BEAM, 2 * k))
                : Math.max(k, how.beam());
    }

    /**
     * Returns whether the approximate search found fewer points than may be available. Denied ids are not subtracted,
     * because they may not exist in the store.
     */
    @HotPath
    private boolean lacks(int k, int found, SearchParameters how, long among) {
        long exist = Math.min(store.size(), how.rows() == null ? Long.MAX_VALUE : among);
        return Math.max(found, scan.best().count()) < Math.min(k, exist);
    }

    /** Scales {@code ef} so that the candidate list holds as many live nodes as it would without deletions. */
    @HotPath
    private int amongLive(int beam, long nodes, int linked) {
        long tail = Math.max(0, store.rowCount() - linked);
        long live = Math.max(1, store.size() - tail);
        return (int) Math.clamp((beam * nodes + live - 1) / live, beam, Math.min(MAX_K, MOST_WIDENED * (long) beam));
    }

    /**
     * Scales {@code ef} so that the candidate list holds as many allowed nodes as it would without the filter.
     * Returns 0 if scoring the allowed rows exactly is cheaper.
     */
    @HotPath
    private int filteredBeam(int beam, @Nullable RoaringBitmap allowed, long among) {
        if (allowed == null) {
            return beam;
        }
        long widened = among == 0 ? MAX_K + 1 : (beam * store.rows().rowCount() + among - 1) / among;
        return widened > MAX_K || among <= widened * ROWS_A_STEP ? 0 : (int) widened;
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
        double squaredNorm = check.squaredNorm(vector, offset, shape.dimension());
        VectorCheck.Verdict verdict = VectorCheck.verdict(squaredNorm, shape.metric());
        if (verdict != VectorCheck.Verdict.OK) {
            refuseVector(verdict);
        }
        float scale = shape.metric() == Metric.COSINE ? (float) (1.0 / Math.sqrt(squaredNorm)) : 1;
        for (int i = 0; i < components.length; i++) {
            components[i] = vector.getFloat(offset + (i << 2), ByteOrder.LITTLE_ENDIAN) * scale;
        }
        MemorySegment.copy(components, 0, query, FLOAT, 0, components.length);
    }

    private static void refuseVector(VectorCheck.Verdict verdict) {
        throw new VectorsException(Reason.INVALID_VECTOR, "invalid query vector: " + verdict);
    }

    private static void requireK(int k) {
        if (k < 1 || k > MAX_K) {
            throw new VectorsException(Reason.INVALID_K, "k must be between 1 and " + MAX_K + ", but was " + k);
        }
    }

    private static void requireBeam(int beam) {
        if (beam < 0 || beam > MAX_K) {
            throw new VectorsException(Reason.INVALID_BEAM, "ef must be between 0 and " + MAX_K + ", but was " + beam);
        }
    }

    /** Returns the number of results of the last search. */
    public int count() {
        return scan.best().count();
    }

    /** Returns the high 64 bits of the id of result {@code i}. */
    public long idMost(int i) {
        return scan.best().idMost(Objects.checkIndex(i, count()));
    }

    /** Returns the low 64 bits of the id of result {@code i}. */
    public long idLeast(int i) {
        return scan.best().idLeast(Objects.checkIndex(i, count()));
    }

    /** Returns the version of result {@code i}. */
    public long version(int i) {
        return scan.best().version(Objects.checkIndex(i, count()));
    }

    /** Returns the score of result {@code i}, as defined by the store's {@link Metric}. */
    public float score(int i) {
        float key = scan.best().key(Objects.checkIndex(i, count()));
        return shape.metric() == Metric.EUCLIDEAN ? (float) Math.sqrt(key) : 0 - key;
    }

    /** Returns whether the last search is guaranteed to have found the k nearest points that pass its filters. */
    public boolean exact() {
        return exact && scan.isComplete();
    }

    /** Returns whether the last search finished before its deadline. */
    public boolean complete() {
        return scan.isComplete();
    }

    /**
     * Returns the {@code ef} of the last search after scaling for deletions and filters, or 0 if the graph was not
     * used.
     */
    public int beam() {
        return beamUsed;
    }

    /**
     * Returns the number of rows that the last search scanned, including deleted rows but excluding visited graph
     * nodes.
     */
    public long scanned() {
        return scan.scanned();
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
