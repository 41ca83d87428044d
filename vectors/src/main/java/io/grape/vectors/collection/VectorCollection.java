package io.grape.vectors.collection;

import io.grape.platform.HotPath;
import io.grape.vectors.PointStore;
import io.grape.vectors.graph.GraphCounter;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.tokens.TokenIndex;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * A searchable set of points: a {@link PointStore} and an index for each dense or multi-vector column, which is built in the background.
 *
 * <h2>Visibility</h2>
 *
 * <p>Searches reflect writes to the {@link #points} once they are published. Indexed rows are found through
 * the graph, and unindexed rows by scanning. The recall of an approximate search depends on {@code ef}, but scores
 * are always exact and no point is returned twice.
 *
 * <h2>Thread safety</h2>
 *
 * <p>{@link #setColumns} and {@link #close} must be called by the writer thread, and {@link #buildWork} and
 * {@link #checkpointIndex} by the builder thread. Other public methods are thread-safe. Counts of indexed and
 * unindexed rows are summed over the columns.
 */
public final class VectorCollection implements AutoCloseable {

    private final PointStore store;
    private final IndexConfig config;
    private volatile Consumer<VectorsException> corruptionHandler = corruption -> {
        throw corruption;
    };
    private volatile ColumnIndex[] indexes = {};
    private volatile Consumer<ColumnIndex> indexListener = _ -> {};

    private VectorCollection(PointStore store, IndexConfig config) {
        this.store = store;
        this.config = config;
    }

    /**
     * Wraps an open store. Closing the collection closes the store. Existing graphs are restored from their own last
     * checkpoints at once, so that searches can use them before the builder first runs.
     */
    public static VectorCollection of(PointStore points, IndexConfig index) {
        VectorCollection collection = new VectorCollection(points, index);
        try {
            collection.setColumns(points.columns());
            Arrays.stream(collection.indexes).forEach(ColumnIndex::openExistingGraph);
            return collection;
        } catch (RuntimeException e) {
            points.close();
            throw e;
        }
    }

    /** Adds and drops columns and their graphs; see {@link PointStore#setColumns}. Writer thread only. */
    public void setColumns(List<Column> columns) {
        store.setColumns(columns);
        indexes = columns.stream()
                .filter(column -> column.kind() == Column.Kind.DENSE || TokenIndex.suits(column))
                .map(this::indexOf)
                .toArray(ColumnIndex[]::new);
    }

    private ColumnIndex indexOf(Column column) {
        for (ColumnIndex index : indexes) {
            if (index.column().equals(column)) {
                return index;
            }
        }
        ColumnIndex created =
                new ColumnIndex(store, column, config, corruption -> corruptionHandler.accept(corruption));
        indexListener.accept(created);
        return created;
    }

    /** Reports the index of every current and future column that has one. Must not overlap with {@link #setColumns}. */
    void subscribe(Consumer<ColumnIndex> listener) {
        indexListener = listener;
        Arrays.stream(indexes).forEach(listener);
    }

    @HotPath
    private long sum(ToLongFunction<ColumnIndex> value) {
        long sum = 0;
        for (ColumnIndex index : indexes) {
            sum += value.applyAsLong(index);
        }
        return sum;
    }

    /** Stops or resumes the background building of the present columns' graphs. */
    public void setIndexingPaused(boolean isPaused) {
        for (ColumnIndex index : indexes) {
            index.setPaused(isPaused);
        }
    }

    /** Sets the receiver of corruption that an indexing thread finds in the rows. By default, it is rethrown. */
    public void setCorruptionHandler(Consumer<VectorsException> handler) {
        corruptionHandler = handler;
    }

    /** Returns the number of rows waiting to be indexed, or 0 unless the state is {@link IndexState#BUILDING}. */
    @HotPath
    public long backlogRows() {
        return sum(ColumnIndex::backlogRows);
    }

    /**
     * Returns the number of rows that should be indexed but are not. Unlike {@link #backlogRows}, this also counts rows
     * while the graph is not yet created or is out of space. Returns 0 if the collection needs no graph.
     */
    public long unindexedRows() {
        return sum(ColumnIndex::unindexedRows);
    }

    /** Returns whether a graph is still being remapped after a compaction, or has nodes that await reinsertion. */
    public boolean isRestoringGraphs() {
        return sum(index -> index.isRestoring() ? 1 : 0) > 0;
    }

    /** Returns the number of graph nodes that a compaction has remapped into this collection since it was opened. */
    public long remappedNodes() {
        return sum(index -> index.count(GraphCounter.REMAPPED_NODES));
    }

    /** Returns a number that grows while rows are prepared for indexing in bulk, during which the backlog does not shrink. */
    public long batchWork() {
        return sum(index -> index.count(GraphCounter.BATCH_WORK));
    }

    /** Returns whether the writer should wait for indexing to catch up. */
    @HotPath
    public boolean isBacklogFull() {
        return sum(index -> index.isBacklogFull() ? 1 : 0) > 0;
    }

    /** Returns the number of rows covered by the graph, or 0 if there is no graph. */
    @HotPath
    public long indexedRows() {
        return sum(ColumnIndex::indexedRows);
    }

    /** Returns the indexing work so far in rows. Unlike {@link #indexedRows}, it grows during graph maintenance. */
    @HotPath
    public long indexingProgress() {
        return sum(ColumnIndex::progress);
    }

    /** Returns the number of graphs to which a new point adds a row. */
    @HotPath
    public long growingGraphs() {
        return sum(index -> index.isBuilding() ? 1 : 0);
    }

    /** Returns the size of the vectors waiting to be indexed; see {@link #backlogRows}. */
    @HotPath
    public long backlogBytes() {
        return sum(ColumnIndex::backlogBytes);
    }

    /** Returns the underlying point store. */
    public PointStore points() {
        return store;
    }

    /** Returns the state of the graphs; of several, the one that is declared last. */
    public IndexState indexState() {
        return Arrays.stream(indexes)
                .map(ColumnIndex::state)
                .max(Comparator.naturalOrder())
                .orElse(IndexState.OFF);
    }

    /**
     * Requests an asynchronous graph checkpoint, for callers that checkpoint the points through
     * {@link PointStore#captureManifest}. The two checkpoints need not match: recovery indexes missing rows and drops
     * surplus nodes.
     */
    public void requestIndexCheckpoint() {
        Arrays.stream(indexes).forEach(ColumnIndex::requestIndexCheckpoint);
    }

    /** Checkpoints the graph if it is dirty. Builder thread only. */
    public void checkpointIndex() {
        Arrays.stream(indexes).forEach(ColumnIndex::checkpointIndex);
    }

    /**
     * Indexes up to {@code limit} rows, or runs up to that many maintenance steps. Builder thread only.
     *
     * @return the work count; 0 if idle or out of space
     * @throws VectorsException with {@code STORE_CLOSED} if the collection has been closed, or {@code IO_FAILED}
     */
    public int buildWork(int limit) {
        int workCount = 0;
        for (ColumnIndex index : indexes) {
            workCount += index.buildWork(limit);
        }
        return workCount;
    }

    /** Waits for running searches and indexing work, then unmaps the files without syncing them. Writer thread only. */
    @Override
    public void close() {
        store.close();
    }
}
