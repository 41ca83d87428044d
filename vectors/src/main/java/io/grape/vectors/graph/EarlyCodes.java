package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;

/**
 * Writes the codes of nodes long before they are linked, so that searches can estimate how far a waiting row is from one cache line.
 *
 * <p>A code depends on nothing but its row: the linker writes the same bytes again, and a search that reads them meanwhile sees no
 * difference. Thread: the builder's, pinned.
 */
public final class EarlyCodes {
    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;

    public EarlyCodes(VectorGraph graph, RowVectors rows) {
        this.graph = graph;
        this.nodes = graph.nodes();
        this.rows = rows;
    }

    /**
     * Makes room for the codes of the nodes below a number.
     *
     * @return false if the budget or the disk has none, which the linker reports when it gets there
     */
    public boolean reserve(int end) {
        try {
            synchronized (graph) {
                while (nodes.withCodes() < end) {
                    nodes.prepareCode(nodes.withCodes(), rows.nextFileBytes());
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

    /**
     * Writes the code of a node that has room.
     *
     * @param vector its row, in the space of the codes
     */
    @HotPath
    public void write(int node, float[] vector) {
        nodes.writeCode(node, vector);
    }
}
