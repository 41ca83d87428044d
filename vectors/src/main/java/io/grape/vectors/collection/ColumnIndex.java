package io.grape.vectors.collection;

import io.grape.platform.HotPath;
import io.grape.vectors.ColumnIndexer;
import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.RecallAuditor;
import io.grape.vectors.TokenIndexer;
import io.grape.vectors.graph.GraphCounter;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.recall.AuditBudget;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.DenseVectors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and extends the index of one column: the graph of a dense one, or the tokens of a multi-vector. Methods are thread-safe unless noted.
 */
final class ColumnIndex {
    private static final Logger LOGGER = LoggerFactory.getLogger(ColumnIndex.class);

    /** Limits a backlog of short vectors to a few minutes of indexing. */
    private static final int MIN_QUANTIZED_ROW_BYTES = 128;

    /** Insertions change lists all over a graph, so a checkpoint writes most of it however few they are. */
    private static final int MAX_ROWS_WRITTEN_PER_INSERTION = 32;

    private final PointStore store;
    private final IndexConfig config;
    private final Column column;
    private final Consumer<VectorsException> corruptionHandler;
    private final RecallAuditor auditor;
    private volatile @Nullable ColumnIndexer indexer;
    private volatile IndexState state;
    private volatile boolean isPaused;
    private volatile boolean checkpointRequested;
    private boolean backlogWarningLogged;
    private long checkpointedRows;
    private long owedAuditNs;

    /** Number of key records among the first {@link #examinedRows} rows. Only the builder thread writes either. */
    private volatile int keyRecords;

    private int examinedRows;

    ColumnIndex(PointStore store, Column column, IndexConfig config, Consumer<VectorsException> corruptionHandler) {
        this.column = column;
        this.corruptionHandler = corruptionHandler;
        this.store = store;
        this.config = config;
        this.auditor = new RecallAuditor(store, column);
        this.state = config.enabled() ? IndexState.SMALL : IndexState.OFF;
    }

    /** Opens an existing graph eagerly, so that searches can use it before the builder first runs. */
    void openExistingGraph() {
        if (config.enabled() && hasGraph() && VectorGraph.exists(store.graphDirectory(column.id()))) {
            try {
                openIndexer();
            } catch (VectorsException e) {
                // If the disk is full, the builder retries later.
                suspendIfOutOfSpace(e);
            }
        }
    }

    Column column() {
        return column;
    }

    boolean hasGraph() {
        return column.kind() == Column.Kind.DENSE;
    }

    private ColumnIndexer openIndexer() {
        ColumnIndexer opened = hasGraph()
                ? store.newIndexer(column.id(), config.graph().apply(column.dimension()))
                : new TokenIndexer(store, column);
        indexer = opened;
        state = IndexState.BUILDING;
        return opened;
    }

    /** Ends indexing. Writes no longer wait for it, and searches scan the remaining rows until the store is replaced. */
    void onCorruption(VectorsException corruption) {
        state = IndexState.OFF;
        corruptionHandler.accept(corruption);
    }

    @HotPath
    boolean isBuilding() {
        return state == IndexState.BUILDING;
    }

    /**
     * Returns how many rows an indexing thread inserts before it turns to the next graph. The target of a compaction gets
     * more, or it would never catch up with a source that always has a backlog.
     */
    int rowsPerTurn() {
        return store.isCompactionTarget() ? 2 : 1;
    }

    /** Returns the number of rows waiting to be indexed, or 0 unless the state is {@link IndexState#BUILDING}. */
    @HotPath
    long backlogRows() {
        if (state != IndexState.BUILDING) {
            return 0;
        }
        ColumnIndexer current = indexer;
        return current == null ? 0 : current.backlog();
    }

    /**
     * Returns the number of rows that should be indexed but are not. Unlike {@link #backlogRows}, this also counts rows
     * while the graph is not yet created or is out of space. Returns 0 if the collection needs no graph.
     */
    long unindexedRows() {
        ColumnIndexer current = indexer;
        if (current != null) {
            return current.backlog();
        }
        long rows = store.rowCount();
        return config.enabled() && rows - keyRecords >= config.minRows() ? rows : 0;
    }

    /** Returns whether the writer should wait for indexing to catch up. */
    @HotPath
    boolean isBacklogFull() {
        return backlogScanBytes() > config.maxUnindexedBytes();
    }

    /** Returns how much of the backlog each search reads: a bit per dimension of the quantized rows, and the vectors of the others. */
    @HotPath
    private long backlogScanBytes() {
        long rows = backlogRows();
        long quantized = indexer instanceof GraphIndexer graph ? Math.min(rows, graph.quantizedRows()) : 0;
        return quantized * quantizedRowBytes() + (rows - quantized) * DenseVectors.strideBytes(column);
    }

    @HotPath
    private int quantizedRowBytes() {
        return Math.min(
                DenseVectors.strideBytes(column), Math.max(MIN_QUANTIZED_ROW_BYTES, column.dimension() / Byte.SIZE));
    }

    /** Returns the number of rows covered by the graph, or 0 if there is no graph. */
    @HotPath
    long indexedRows() {
        ColumnIndexer current = indexer;
        return current == null ? 0 : current.indexedRows();
    }

    /** Returns {@link ColumnIndexer#progress}, or 0 if there is no graph. */
    @HotPath
    long progress() {
        ColumnIndexer current = indexer;
        return current == null ? 0 : current.progress();
    }

    long count(GraphCounter counter) {
        return indexer instanceof GraphIndexer graph ? graph.counters().get(counter) : 0;
    }

    /** Returns the size of the vectors waiting to be indexed; see {@link #backlogRows}. */
    @HotPath
    long backlogBytes() {
        return backlogRows() * DenseVectors.strideBytes(column);
    }

    /** Calls {@link GraphIndexer#expectSearches} if there is a graph. */
    void expectSearches() {
        if (indexer instanceof GraphIndexer graph) {
            graph.expectSearches();
        }
    }

    /** Returns {@link GraphIndexer#isReadyForSearches}, or true if no graph is being built. Builder thread only. */
    boolean isReadyForSearches() {
        return !(indexer instanceof GraphIndexer graph)
                || isPaused
                || state != IndexState.BUILDING
                || graph.isReadyForSearches();
    }

    void setPaused(boolean value) {
        isPaused = value;
    }

    /** Returns whether indexing may proceed. The policy applies only while a graph is being built. */
    boolean mayIndex(IndexingPolicy policy) {
        if (isPaused) {
            return false;
        }
        if (state != IndexState.BUILDING) {
            return true;
        }
        // A remap that waited for the end of a bulk load would hold up its compaction, while the garbage grows.
        boolean isRemapping = indexedRows() == 0 && isRestoring();
        return isRemapping
                ? !policy.shouldYield()
                : policy.mayIndex(backlogBytes(), config.maxUnindexedBytes()) || isRestoring();
    }

    /** Returns whether rows that {@link #mayIndex} should only be quantized for now, so that more of them form one batch. */
    boolean awaitsBatch(IndexingPolicy policy) {
        return state == IndexState.BUILDING
                && indexer instanceof GraphIndexer graph
                && policy.expectsMoreRows(
                        graph.quantizedRows() * (long) quantizedRowBytes(), config.maxUnindexedBytes())
                && graph.gainsByWaiting();
    }

    /** Calls {@link GraphIndexer#quantizeBacklog}. Builder thread only. */
    int quantizeBacklog() {
        return checkpointIfRequested() + (indexer instanceof GraphIndexer graph ? graph.quantizeBacklog() : 0);
    }

    /** Returns {@link PointStore#isRestoringGraph}, or false if the column needs no graph or cannot get one. */
    boolean isRestoring() {
        return (state == IndexState.BUILDING || state == IndexState.SMALL)
                && unindexedRows() > 0
                && store.isRestoringGraph(column);
    }

    IndexState state() {
        return state;
    }

    /** See {@link VectorCollection#requestIndexCheckpoint}. */
    void requestIndexCheckpoint() {
        checkpointRequested = true;
    }

    /** Checkpoints the graph if it is dirty. Builder thread only. */
    void checkpointIndex() {
        checkpointRequested = false;
        if (indexer instanceof GraphIndexer graph && graph.isDirty()) {
            checkpointedRows = graph.indexedRows();
            graph.checkpoint();
        }
    }

    private boolean isCheckpointEarly() {
        return backlogRows() > 0 && (indexedRows() - checkpointedRows) * MAX_ROWS_WRITTEN_PER_INSERTION < indexedRows();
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
     * @throws VectorsException with {@code STORE_CLOSED} if the store is closed or the column dropped, or {@code IO_FAILED}
     */
    int buildWork(int limit) {
        store.requireColumn(column.id());
        int checkpointed = checkpointRequested && isCheckpointEarly() ? 0 : checkpointIfRequested();
        if (!config.enabled()) {
            return checkpointed;
        }
        try {
            ColumnIndexer current = indexer;
            if (current == null) {
                if (!hasEnoughPoints()) {
                    return 0;
                }
                current = openIndexer();
            }
            int workCount = current.buildWork(limit);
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

    /** Audits a sampled search if there is one and the budget allows it, and returns the work count. Builder thread only. */
    int audit(AuditBudget budget) {
        if (!auditor.hasSample(false)) {
            return 0;
        }
        boolean isUrgent = !budget.allows(false);
        if (isUrgent && !(budget.allows(true) && auditor.hasSample(true))) {
            return 0;
        }
        long startNs = budget.nowNs();
        if (owedAuditNs == 0) {
            auditor.auditNext(isUrgent);
        }
        owedAuditNs = budget.charge(budget.nowNs() - startNs, owedAuditNs);
        return 1;
    }

    /** Key records do not count, because a graph that began with only those would have no vectors for its centroid. */
    private boolean hasEnoughPoints() {
        int records = keyRecords;
        if (store.rowCount() - records < config.minRows()) {
            return false;
        }
        if (!store.columns().contains(Column.SHARD_KEY)) {
            return true;
        }
        try (StoreView view = store.newView()) {
            int end = view.begin().rowCount();
            for (; examinedRows < end && examinedRows - records < config.minRows(); examinedRows++) {
                records += RowPosition.isKeyRecord(view.idHigh(examinedRows)) ? 1 : 0;
            }
        }
        keyRecords = records;
        return examinedRows - records >= config.minRows();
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
        if (!(indexer instanceof GraphIndexer primary)) {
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
        } else if (backlogWarningLogged && backlogScanBytes() <= config.maxUnindexedBytes() / 2) {
            backlogWarningLogged = false;
            LOGGER.info("Indexing caught up: directory={} unindexedRows={}", store.directory(), backlogRows());
        }
    }

    /**
     * Releases the indexer's resources. The graph remains searchable but stops growing. Called by the builder thread
     * when it is finished with the collection.
     */
    void closeIndexer() {
        auditor.close();
        ColumnIndexer current = indexer;
        if (current != null) {
            current.close();
        }
    }
}
