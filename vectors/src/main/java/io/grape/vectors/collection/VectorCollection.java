package io.grape.vectors.collection;

import io.grape.platform.HotPath;
import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.Searcher;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreManifest;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A searchable set of points: a {@link PointStore} and a graph index that is built in the background.
 *
 * <h2>Visibility</h2>
 *
 * <p>Searches reflect {@link #add} and {@link #remove} as soon as the call returns. Indexed rows are found through
 * the graph, and unindexed rows by scanning. The recall of an approximate search depends on {@code ef}, but scores
 * are always exact and no point is returned twice.
 *
 * <h2>Thread safety</h2>
 *
 * <p>{@link #add}, {@link #remove}, {@link #checkpoint} and {@link #close} must be called by the writer thread, and
 * {@link #buildWork} and {@link #checkpointIndex} by the builder thread. Each searcher or reader is confined to one
 * thread. Other public methods are thread-safe.
 */
public final class VectorCollection implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(VectorCollection.class);

    private final PointStore store;
    private final IndexConfig config;
    private final long maxBacklogRows;
    private final IndexingThrottle throttle = new IndexingThrottle();
    private volatile Consumer<VectorsException> corruptionHandler = corruption -> {
        throw corruption;
    };
    private volatile @Nullable GraphIndexer indexer;
    private volatile IndexState state;
    private volatile boolean checkpointRequested;
    private boolean backlogWarningLogged;

    private VectorCollection(PointStore store, IndexConfig config) {
        this.store = store;
        this.config = config;
        this.maxBacklogRows = config.maxUnindexedBytes()
                / DistanceKernel.strideBytes(store.params().dimension());
        this.state = config.enabled() ? IndexState.SMALL : IndexState.OFF;
    }

    /**
     * Opens the collection at its last checkpoint, or creates an empty one.
     *
     * @throws VectorsException see {@link PointStore#open(PointStoreConfig)}
     */
    public static VectorCollection open(PointStoreConfig points, IndexConfig index) {
        return of(PointStore.open(points), index);
    }

    /**
     * Opens the collection at a synced store image; see {@link PointStore#open(PointStoreConfig, StoreManifest,
     * Executor)}. The graph is restored from its own last checkpoint and truncated to the rows in the image.
     *
     * @param background executor that builds the id map; it need not run the task promptly
     */
    public static VectorCollection open(
            PointStoreConfig points, IndexConfig index, StoreManifest image, Executor background) {
        return of(PointStore.open(points, image, background), index);
    }

    /** Wraps an open store. Closing the collection closes the store. */
    public static VectorCollection of(PointStore points, IndexConfig index) {
        return new VectorCollection(points, index).withExistingGraph();
    }

    /** Opens an existing graph eagerly, so that searches can use it before the builder first runs. */
    private VectorCollection withExistingGraph() {
        try {
            if (config.enabled() && VectorGraph.exists(store.directory())) {
                tryOpenGraph();
            }
            return this;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Opens the graph. If the disk is full, the builder retries later. */
    private void tryOpenGraph() {
        try {
            openIndexer();
        } catch (VectorsException e) {
            suspendIfOutOfSpace(e);
        }
    }

    private GraphIndexer openIndexer() {
        GraphIndexer opened = store.newIndexer(config.graph());
        indexer = opened;
        state = IndexState.BUILDING;
        return opened;
    }

    /** Inserts or replaces a point; see {@link PointStore#upsert}. Writer thread only. */
    @HotPath
    public void add(
            long idHigh,
            long idLow,
            long version,
            DirectBuffer vector,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        store.upsert(idHigh, idLow, version, vector, offset, payload, payloadOffset, payloadLength);
    }

    /**
     * Removes a point; see {@link PointStore#delete}. Writer thread only.
     *
     * @return whether the point existed
     */
    @HotPath
    public boolean remove(long idHigh, long idLow, long version) {
        return store.delete(idHigh, idLow, version);
    }

    /**
     * Returns whether the additional points and their graph nodes fit in the disk budget; see
     * {@link PointStore#hasCapacityFor}.
     */
    @HotPath
    public boolean hasCapacityFor(long points, long payloadBytes) {
        return store.hasCapacityFor(points, payloadBytes);
    }

    /** Sets the receiver of corruption that an indexing thread finds in the rows. By default, it is rethrown. */
    public void setCorruptionHandler(Consumer<VectorsException> handler) {
        corruptionHandler = handler;
    }

    void onCorruption(VectorsException corruption) {
        corruptionHandler.accept(corruption);
    }

    /** Returns the number of rows waiting to be indexed, or 0 unless the state is {@link IndexState#BUILDING}. */
    @HotPath
    public long backlogRows() {
        if (state != IndexState.BUILDING) {
            return 0;
        }
        GraphIndexer graphIndexer = indexer;
        return graphIndexer == null ? 0 : graphIndexer.backlog();
    }

    /**
     * Returns the number of rows that should be indexed but are not. Unlike {@link #backlogRows}, this also counts rows
     * while the graph is not yet created or is out of space. Returns 0 if the collection needs no graph.
     */
    public long unindexedRows() {
        GraphIndexer graphIndexer = indexer;
        if (graphIndexer != null) {
            return graphIndexer.backlog();
        }
        long rows = store.rowCount();
        return config.enabled() && rows >= config.minRows() ? rows : 0;
    }

    /** Returns whether the writer should wait for indexing to catch up. */
    @HotPath
    public boolean isBacklogFull() {
        return backlogRows() > maxBacklogRows;
    }

    private boolean isBacklogHalfFull() {
        return backlogRows() > maxBacklogRows / 2;
    }

    /** Returns the number of rows covered by the graph, or 0 if there is no graph. */
    @HotPath
    public long indexedRows() {
        GraphIndexer graphIndexer = indexer;
        return graphIndexer == null ? 0 : graphIndexer.indexedRows();
    }

    /** Returns the size of the vectors waiting to be indexed; see {@link #backlogRows}. */
    @HotPath
    public long backlogBytes() {
        return backlogRows() * DistanceKernel.strideBytes(store.params().dimension());
    }

    /** Calls {@link GraphIndexer#expectSearches} if there is a graph. */
    void expectSearches() {
        GraphIndexer graphIndexer = indexer;
        if (graphIndexer != null) {
            graphIndexer.expectSearches();
        }
    }

    /** Returns {@link GraphIndexer#isReadyForSearches}, or true if no graph is being built. Builder thread only. */
    boolean isReadyForSearches() {
        GraphIndexer graphIndexer = indexer;
        return graphIndexer == null || state != IndexState.BUILDING || graphIndexer.isReadyForSearches();
    }

    /** Returns whether indexing may proceed. The policy applies only while a graph is being built. */
    boolean mayIndex(IndexingPolicy policy) {
        return state != IndexState.BUILDING || policy.mayIndex(backlogBytes(), config.maxUnindexedBytes());
    }

    /** Creates a reusable searcher for one thread. The caller must close it. */
    public Searcher newSearcher() {
        return store.newSearcher();
    }

    /** Returns the underlying point store. */
    public PointStore points() {
        return store;
    }

    /** Returns statistics for monitoring. The values are not read atomically. */
    public CollectionStats stats() {
        GraphIndexer graphIndexer = indexer;
        return new CollectionStats(
                store.stats(),
                state,
                graphIndexer == null ? 0 : graphIndexer.indexedRows(),
                backlogRows(),
                graphIndexer == null ? 0 : graphIndexer.nodeCount());
    }

    /** Makes the points and the graph durable; see {@link PointStore#checkpoint}. Writer thread only. */
    public void checkpoint(long position) {
        store.checkpoint(position);
    }

    /**
     * Requests an asynchronous graph checkpoint, for callers that checkpoint the points through
     * {@link PointStore#captureManifest}. The two checkpoints need not match: recovery indexes missing rows and drops
     * surplus nodes.
     */
    public void requestIndexCheckpoint() {
        checkpointRequested = true;
    }

    /** Checkpoints the graph if it is dirty. Builder thread only. */
    public void checkpointIndex() {
        checkpointRequested = false;
        GraphIndexer graphIndexer = indexer;
        if (graphIndexer != null && graphIndexer.isDirty()) {
            graphIndexer.checkpoint();
        }
    }

    /** Checkpoints the graph if requested, and returns the work count. Builder thread only. */
    int checkpointIfRequested() {
        if (!checkpointRequested) {
            return 0;
        }
        checkpointIndex();
        return 1;
    }

    /**
     * Indexes up to {@code limit} rows, or runs up to that many maintenance steps. Builder thread only.
     *
     * @return the work count; 0 if idle or out of space
     * @throws VectorsException with {@code STORE_CLOSED} if the collection has been closed, or {@code IO_FAILED}
     */
    public int buildWork(int limit) {
        int checkpointed = checkpointIfRequested();
        if (!config.enabled()) {
            return checkpointed;
        }
        try {
            GraphIndexer graphIndexer = indexer;
            if (graphIndexer == null) {
                if (store.rowCount() < config.minRows()) {
                    return 0;
                }
                graphIndexer = openIndexer();
            }
            int workCount = graphIndexer.buildWork(limit);
            if (workCount > 0 && state == IndexState.OUT_OF_SPACE) {
                state = IndexState.BUILDING;
            }
            logBacklogState();
            return workCount;
        } catch (VectorsException e) {
            suspendIfOutOfSpace(e);
            return 0;
        }
    }

    /**
     * Indexes one row and returns the work count. While the {@link IndexingThrottle} pauses indexing, only quantizes
     * new rows. Builder thread only.
     */
    int indexWithThrottling(NanoClock clock) {
        GraphIndexer graphIndexer = Objects.requireNonNull(indexer, "a collection with a backlog must have an indexer");
        long nowNs = clock.nanoTime();
        if (throttle.isUpdateDue(nowNs)) {
            throttle.update(
                    store.rowCount(),
                    graphIndexer.indexedRows(),
                    graphIndexer.pollUnindexedRowsSearched() && !isBacklogHalfFull(),
                    nowNs);
        }
        if (throttle.isPaused(nowNs)) {
            graphIndexer.quantizeUnindexedRows();
            return 0;
        }
        int workCount = buildWork(1);
        throttle.recordWork(nowNs, clock.nanoTime());
        return workCount;
    }

    /** Suspends indexing if the error means that space ran out; otherwise rethrows it. */
    private void suspendIfOutOfSpace(VectorsException e) {
        if (e.reason() != Reason.BUDGET_EXCEEDED && e.reason() != Reason.DISK_FULL) {
            throw e;
        }
        if (state != IndexState.OUT_OF_SPACE) {
            LOGGER.warn(
                    "Indexing suspended, out of space: directory={} reason=\"{}\"", store.directory(), e.getMessage());
            state = IndexState.OUT_OF_SPACE;
        }
    }

    /**
     * Creates an indexer for one additional thread, to run concurrently with {@link #buildWork}. Call only when there
     * is a backlog.
     *
     * @throws VectorsException with {@code STORE_CLOSED} if no graph is open
     */
    GraphIndexer newWorker() {
        GraphIndexer primary = indexer;
        if (primary == null) {
            throw new VectorsException(
                    Reason.STORE_CLOSED, "cannot create an index worker: no graph is open in " + store.directory());
        }
        return primary.newWorker();
    }

    /** Warns once when the backlog fills, and not again until it has drained to half its limit. */
    private void logBacklogState() {
        if (!backlogWarningLogged && isBacklogFull()) {
            backlogWarningLogged = true;
            LOGGER.warn(
                    "Indexing backlog full, delaying writes: directory={} unindexedRows={}",
                    store.directory(),
                    backlogRows());
        } else if (backlogWarningLogged && !isBacklogHalfFull()) {
            backlogWarningLogged = false;
            LOGGER.info("Indexing caught up: directory={} unindexedRows={}", store.directory(), backlogRows());
        }
    }

    /**
     * Releases the indexer's resources. The graph remains searchable but stops growing. Called by the builder thread
     * when it is finished with the collection.
     */
    void closeIndexer() {
        GraphIndexer graphIndexer = indexer;
        if (graphIndexer != null) {
            graphIndexer.close();
        }
    }

    /** Waits for running searches and indexing work, then unmaps the files without syncing them. Writer thread only. */
    @Override
    public void close() {
        store.close();
    }
}
