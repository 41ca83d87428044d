package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.CodeTiles;
import io.grape.vectors.segment.DiskBudget;
import org.jspecify.annotations.Nullable;

/** Decides which rows of a graph's backlog form a {@link Batch}, and provides its memory. Guarded by the graph's lock, except for the getters. */
final class Batches implements AutoCloseable {
    /** These are inserted first, so that searches can sweep the rest. */
    static final int MIN_NODES = 1 << 10;

    static final int MIN_ROWS = 1 << 12;

    /** Bounds the memory, and the work that a restart repeats. */
    static final int MAX_ROWS = 1 << 20;

    /** A batch reads the code of every node once. Beyond this ratio, that costs more than the searches that it saves. */
    private static final int MAX_NODES_PER_ROW = 64;

    private static final int CHECK_INTERVAL_ROWS = 1 << 8;
    private static final int SAMPLED_ROWS = 1 << 6;

    private final VectorGraph graph;
    private final RowVectors rows;
    private final DiskBudget budget;
    private final GraphMemory memory;
    private final boolean isPossible;
    private volatile @Nullable Batch current;
    private long reservedBytes;

    /** The first batch starts late enough for every thread to see that it may wait for more rows. */
    private long nextCheckRow = MIN_NODES + CHECK_INTERVAL_ROWS;

    Batches(VectorGraph graph, DiskBudget budget, GraphMemory memory) {
        this.graph = graph;
        this.rows = graph.rows();
        this.budget = budget;
        this.memory = memory;
        this.isPossible = CodeTiles.isFast()
                && NodeScorer.prefersCodes(rows, graph.nodes().layout());
    }

    boolean isPossible() {
        return isPossible;
    }

    /** Returns the batch that has not been inserted completely. It stays open while the caller inserts one of its rows. */
    @HotPath
    @Nullable
    Batch current() {
        return current;
    }

    /** Returns whether the next row must wait for the steps of a batch, which this may start. */
    boolean holdsBack(int row) {
        if (current == null && isPossible && row >= nextCheckRow) {
            nextCheckRow = (long) row + CHECK_INTERVAL_ROWS;
            start(row);
        }
        Batch batch = current;
        return batch != null && !batch.isDone();
    }

    private void start(int first) {
        long backlog = rows.rowCount() - first;
        // Equal batches leave no small remainder.
        int size = (int) (backlog / Math.ceilDiv(backlog, MAX_ROWS));
        for (; isWorthwhile(first, size); size /= 2) {
            if (reserve(Batch.bytes(first, first + size))) {
                current = new Batch(graph, budget, first, first + size);
                return;
            }
        }
    }

    private boolean isWorthwhile(int first, int size) {
        int minRows = Math.max(MIN_ROWS, first / MAX_NODES_PER_ROW);
        if (size < minRows) {
            return false;
        }
        long sequence = rows.sequence();
        long searches = 0;
        for (int i = 0; i < SAMPLED_ROWS; i++) {
            searches += Batch.needsSearch(rows, first + Batch.sampled(i, SAMPLED_ROWS, size), sequence) ? 1 : 0;
        }
        return searches * size / SAMPLED_ROWS >= Math.max(minRows, size / 4);
    }

    /** Takes at most a quarter of what is left of the budget, which points and codes need more. */
    private boolean reserve(long bytes) {
        if (!budget.fits(4 * bytes + rows.nextFileBytes()) || !memory.tryReserve(bytes)) {
            return false;
        }
        budget.reserveUnchecked(bytes);
        reservedBytes = bytes;
        return true;
    }

    /** Frees the batch once all of its rows are indexed. */
    void onIndexed(int indexedRows) {
        Batch batch = current;
        if (batch != null && indexedRows >= batch.end()) {
            close();
        }
    }

    @Override
    public void close() {
        Batch batch = current;
        if (batch != null) {
            current = null;
            batch.close();
            budget.release(reservedBytes);
            memory.release(reservedBytes);
        }
    }
}
