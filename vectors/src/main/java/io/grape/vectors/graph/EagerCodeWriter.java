package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.Arrays;

/**
 * Writes the quantized codes of rows before they are inserted into the graph, so that searches can score unindexed
 * rows cheaply.
 *
 * <p>Encoding is deterministic, so the inserter later rewrites identical bytes and concurrent searches are
 * unaffected. Used only by the builder thread, which must hold a reader pin.
 */
public final class EagerCodeWriter {
    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final RowSpace space;

    public EagerCodeWriter(VectorGraph graph, RowVectors rows) {
        this.graph = graph;
        this.nodes = graph.nodes();
        this.rows = rows;
        this.space = new RowSpace(rows);
    }

    /**
     * Allocates space for the codes of all nodes below {@code end}.
     *
     * @return false if the disk or the budget is full; the inserter reports the error when it reaches that node
     */
    public boolean reserve(int end) {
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

    /** Reads a row's rotated and centered vector, or zeros if it has none. Requires at least one indexed row. */
    public void readTransformed(int row, float[] dest) {
        if (rows.hasVector(row)) {
            space.copy(row, dest);
            graph.transform().apply(dest);
        } else {
            Arrays.fill(dest, 0);
        }
    }

    /**
     * Writes the code of a node whose space has been reserved.
     *
     * @param vector the row's vector, rotated and centered
     */
    @HotPath
    public void write(int node, float[] vector) {
        nodes.writeCode(node, vector, space.distanceOffset(node));
    }
}
