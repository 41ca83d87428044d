package io.grape.vectors;

import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphCounter;
import io.grape.vectors.graph.GraphInserter;
import io.grape.vectors.graph.GraphMaintenance;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.model.Row;
import io.grape.vectors.segment.ReaderPins;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Inserts the rows of a store into its graph in append order, and removes the nodes of deleted rows.
 *
 * <p>A single indexing thread calls {@link #buildWork} repeatedly. It should not be the writer thread, because each
 * insertion takes a fraction of a millisecond. Searches use the graph for indexed rows and scan the rest, so they
 * stay correct when indexing falls behind.
 *
 * <p>Each row is inserted as of the sequence number that appended it. Until deleted nodes are removed or thousands of rows wait, the graph
 * therefore does not depend on when the indexer is scheduled. With additional threads ({@link #newWorker}), the edges
 * depend on how the threads interleave.
 */
public final class GraphIndexer implements ColumnIndexer {
    /** Rows are verified this far ahead of the insertions, which other threads make too. */
    private static final int VERIFIED_AHEAD_ROWS = 1 << 10;

    /**
     * Maximum rows that a search may score exactly and still count as fast. Also the number of insertions after which
     * graph search counts as warmed up.
     */
    private static final int READINESS_THRESHOLD_ROWS = 1 << 10;

    /**
     * Exceeds the number of nodes that consolidation visits per deletion, so that it counts for less than the overwrites
     * that caused it. Otherwise, writes that are admitted by progress could grow the backlog without bound.
     */
    private static final int MAINTAINED_NODES_PER_INSERTION = 16;

    private final PointStore store;
    private final StoreGraph storeGraph;
    private final VectorGraph graph;
    private final ReaderPins.Pin pin;
    private final GraphInserter inserter;
    private final @Nullable GraphMaintenance maintenance;
    private final Row scratch = new Row();

    /** Shared with the workers, which may run while this indexer does not. */
    private final AtomicInteger verifiedRows;

    /** Opens a graph and creates its indexer. Holds a reader pin so that the store cannot be unmapped meanwhile. */
    static GraphIndexer open(PointStore store, Supplier<StoreGraph> opener) {
        ReaderPins.Pin pin = store.pins().newPin();
        try {
            store.enter(pin);
            try {
                return new GraphIndexer(store, opener.get(), new AtomicInteger(), true);
            } finally {
                pin.leave();
            }
        } finally {
            pin.close();
        }
    }

    private GraphIndexer(PointStore store, StoreGraph storeGraph, AtomicInteger verifiedRows, boolean runsMaintenance) {
        this.verifiedRows = verifiedRows;
        this.store = store;
        this.storeGraph = storeGraph;
        this.graph = storeGraph.graph();
        this.pin = store.pins().newPin();
        this.inserter = graph.newInserter();
        this.maintenance = runsMaintenance ? graph.newMaintenance(inserter) : null;
    }

    /** Creates an indexer that inserts and consolidates on another thread. It must be closed before this one. */
    public GraphIndexer newWorker() {
        return new GraphIndexer(store, storeGraph, verifiedRows, false);
    }

    /**
     * Quantizes unindexed rows if there are many, inserts up to {@code limit} rows into the graph, and runs up to
     * {@code limit} steps of maintenance. A reopened graph is verified first, and that of a compacted store remapped.
     *
     * @return the number of rows and steps; 0 if there was no work
     * @throws io.grape.vectors.model.VectorsException with BUDGET_EXCEEDED or DISK_FULL if the graph cannot grow, in
     *     which case it is unchanged and searches scan the unindexed rows; with STORE_CLOSED if the store is closed
     */
    @Override
    public int buildWork(int limit) {
        store.enter(pin);
        try {
            GraphTransfer transfer = transfer();
            if (transfer != null) {
                return maintenance == null ? 0 : remap(transfer, limit);
            }
            verifyAhead((long) limit + VERIFIED_AHEAD_ROWS);
            int workCount = maintenance == null ? 0 : graph.signs().doWork();
            for (int i = 0; i < limit; i++) {
                int done = (inserter.insertNext() ? 1 : 0) + (inserter.consolidate() ? 1 : 0);
                if (done == 0) {
                    break;
                }
                workCount += done;
            }
            return maintenance == null ? workCount : workCount + maintenance.doWork(limit) + graph.deriveForSearches();
        } finally {
            pin.leave();
        }
    }

    /**
     * Returns whether it pays to wait for more rows, because the next ones would be indexed in bulk, and a larger batch costs less per
     * row. Thread-safe.
     */
    public boolean gainsByWaiting() {
        return graph.isBetweenBatches()
                && !store.isCompactionTarget()
                && !store.isRestoringGraph(storeGraph.rows().column());
    }

    /**
     * Only quantizes unindexed rows, so that searches can sweep them. Must not be called on a worker.
     *
     * @return the work count
     */
    public int quantizeBacklog() {
        store.enter(pin);
        try {
            expectSearches();
            return graph.signs().doWork();
        } finally {
            pin.leave();
        }
    }

    /** Returns the number of rows of the {@link #backlog} that searches can sweep. Thread-safe. */
    @HotPath
    public int quantizedRows() {
        return Math.max(0, graph.signs().end() - graph.indexedAcquire());
    }

    private @Nullable GraphTransfer transfer() {
        return store.graphTransfers().isEmpty()
                ? null
                : store.graphTransfers().get(storeGraph.rows().column());
    }

    private int remap(GraphTransfer transfer, int limit) {
        try {
            return transfer.doWork(graph, inserter, limit);
        } finally {
            if (transfer.isDone()) {
                endTransfer();
            }
        }
    }

    private void endTransfer() {
        GraphTransfer transfer = transfer();
        if (transfer != null) {
            // Workers start to insert once it is removed.
            transfer.close();
            store.graphTransfers().remove(storeGraph.rows().column());
        }
    }

    /** Verifies the next rows to be inserted, because a damaged vector would also distort the edges of others. */
    private void verifyAhead(long rows) {
        int indexedRows = graph.indexedAcquire();
        int end = (int) Math.min(store.rowCount(), indexedRows + rows);
        for (int row = Math.max(verifiedRows.get(), indexedRows);
                row < end;
                row = verifiedRows.accumulateAndGet(row + 1, Math::max)) {
            storeGraph.rows().verify(row, scratch);
        }
    }

    /**
     * Makes the current graph durable. Indexing thread only.
     *
     * <p>The store may later be reopened at an earlier state, which revives rows that the graph has already removed.
     * Searches score those rows exactly until they are reinserted or log replay deletes them again.
     *
     * @throws io.grape.vectors.model.VectorsException with IO_FAILED or STORE_CLOSED
     */
    public void checkpoint() {
        store.enter(pin);
        try {
            graph.checkpoint();
        } finally {
            pin.leave();
        }
    }

    /**
     * Returns the approximate number of rows that searches must scan: unindexed rows plus nodes left unreachable by a
     * crash. Thread-safe.
     */
    @Override
    public long backlog() {
        return Math.max(0, store.rowCount() - graph.indexedAcquire())
                + graph.unreachableAcquire().count();
    }

    /** Enables quantization of a large indexing backlog before the first search arrives. Thread-safe. */
    public void expectSearches() {
        graph.signs().expectSearches();
    }

    /**
     * Returns whether searches would run at about steady-state speed: the graph's pages have been loaded and few rows
     * need exact scoring. A large backlog is acceptable if it is quantized. Indexing thread only; must not be called
     * on a worker indexer.
     */
    public boolean isReadyForSearches() {
        if (maintenance != null && maintenance.isVerifying()) {
            return false;
        }
        int quantizedRows = graph.indexedAcquire() < READINESS_THRESHOLD_ROWS ? 0 : quantizedRows();
        return backlog() - quantizedRows <= READINESS_THRESHOLD_ROWS;
    }

    /** Returns whether the graph may have changed since its last checkpoint. Thread-safe. */
    public boolean isDirty() {
        return graph.isDirty();
    }

    /** Returns the number of rows covered by the graph, including deleted rows. Thread-safe; the value may be stale. */
    @Override
    public long indexedRows() {
        return graph.indexedAcquire();
    }

    /** Returns {@link #indexedRows} plus the work of maintenance and batches as an equivalent number of rows. Thread-safe. */
    @Override
    public long progress() {
        long otherWork =
                counters().get(GraphCounter.MAINTAINED_NODES) + counters().get(GraphCounter.BATCH_WORK);
        return indexedRows() + otherWork / MAINTAINED_NODES_PER_INSERTION;
    }

    /** Returns the work that all indexers have done on the graph. Thread-safe. */
    public Counters<GraphCounter> counters() {
        return graph.counters();
    }

    /** Releases this indexer's reader pin and buffers. The graph remains searchable. */
    @Override
    public void close() {
        if (maintenance != null) {
            endTransfer();
        }
        pin.close();
        inserter.close();
    }
}
