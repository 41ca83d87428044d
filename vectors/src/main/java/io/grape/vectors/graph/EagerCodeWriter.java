package io.grape.vectors.graph;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;

/**
 * Writes the quantized codes of rows before they are inserted into the graph, so that searches and batches can compare unindexed
 * rows cheaply.
 *
 * <p>Encoding is deterministic, so threads that write the same code do not disturb each other or a search.
 * Not thread-safe. The caller must hold a reader pin.
 */
final class EagerCodeWriter {
    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final RowSpace space;
    private final float[] vector;

    EagerCodeWriter(VectorGraph graph, RowVectors rows) {
        this.graph = graph;
        this.nodes = graph.nodes();
        this.rows = rows;
        this.space = new RowSpace(rows);
        this.vector = new float[graph.paddedDimension()];
    }

    /**
     * Writes the missing codes of the rows from {@code first} up to {@code end} that are live at a sequence number. Requires at least one indexed row.
     *
     * @return false if the disk or the budget is full; the inserter reports the error when it reaches that node
     */
    boolean write(int first, int end, long sequence) {
        if (!reserve(end)) {
            return false;
        }
        for (int row = first; row < end; row++) {
            if (rows.isLiveAt(row, sequence) && !nodes.hasCodeAcquire(row)) {
                rows.readAhead(row);
                space.copy(row, vector);
                graph.transform().apply(vector);
                nodes.writeCode(row, vector, space.distanceOffset(row));
            }
        }
        return true;
    }

    private boolean reserve(int end) {
        try {
            synchronized (graph) {
                while (nodes.allocatedCodes() < end) {
                    nodes.allocateCode(nodes.allocatedCodes(), rows.nextFileBytes());
                }
            }
            return true;
        } catch (VectorsException e) {
            if (e.reason() != Reason.BUDGET_EXCEEDED && e.reason() != Reason.DISK_FULL) {
                throw e;
            }
            return false;
        }
    }
}
