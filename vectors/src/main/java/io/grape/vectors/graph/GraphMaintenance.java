package io.grape.vectors.graph;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the recovery of a graph in steps: verifies it after reopening, and reinserts the nodes that a crash or a
 * {@link GraphRemap} left unreachable.
 *
 * <p>Confined to the thread of its inserter.
 */
public final class GraphMaintenance {
    private static final Logger LOGGER = LoggerFactory.getLogger(GraphMaintenance.class);
    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;
    private static final int READ_AHEAD_NODES = 1024;

    private final VectorGraph graph;
    private final GraphInserter inserter;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final int[] slots = new int[MAX_DEGREE];
    private int cursor;
    private int readableUpTo;
    private int end;

    GraphMaintenance(VectorGraph graph, GraphInserter inserter, NodeFiles nodes, RowVectors rows) {
        this.graph = graph;
        this.inserter = inserter;
        this.nodes = nodes;
        this.rows = rows;
    }

    /**
     * Runs up to {@code limit} steps, each of which reinserts one node or verifies several.
     *
     * @return the work count, or 0 if idle
     */
    public int doWork(int limit) {
        if (!graph.isVerified()) {
            return verify((long) limit * Consolidation.NODES_PER_STEP);
        }
        return graph.unreachableAcquire().count() > 0 ? reinsertUnreachable(limit) : 0;
    }

    /** Returns whether a reopened graph is still being read and verified. */
    public boolean isVerifying() {
        return !graph.isVerified();
    }

    /** Reinserts up to {@code limit} unreachable nodes and publishes the remaining set to searches. */
    private int reinsertUnreachable(int limit) {
        UnreachableNodes unreachable = graph.unreachableAcquire();
        int count = Math.min(limit, unreachable.count());
        long currentSequence = rows.sequence();
        graph.dirtyMarker().beginUpdate();
        try {
            for (int i = 0; i < count; i++) {
                int node = unreachable.row(i);
                if (rows.isLiveAt(node, currentSequence)) {
                    inserter.reinsert(node, currentSequence);
                } else if (!nodes.hasNeighbors(node)) {
                    graph.addRemoved(1);
                }
            }
        } finally {
            graph.dirtyMarker().endUpdate();
        }
        graph.setUnreachableRelease(unreachable.skip(count));
        if (count == unreachable.count()) {
            graph.entries().regroup(nodes, rows);
        }
        return count;
    }

    /**
     * Verifies the code checksums of a reopened graph. Also rebuilds the in-degrees, which no inserter uses meanwhile.
     */
    private int verify(long limit) {
        end = graph.indexedAcquire();
        int from = cursor;
        int connected = 0;
        while (cursor < end && cursor - from < limit) {
            if (cursor == readableUpTo) {
                requireReadable();
            }
            reencode(cursor, graph.countCorruptCodes(cursor));
            connected += countInEdges(cursor) && !graph.isReachabilityChecked() ? 1 : 0;
            cursor++;
        }
        graph.addInserted(connected);
        int verifiedCount = cursor - from;
        graph.counters().add(GraphCounter.MAINTAINED_NODES, verifiedCount);
        if (cursor == end) {
            cursor = 0;
            graph.entries().regroup(nodes, rows);
            graph.markVerified();
        }
        return Math.max(1, verifiedCount);
    }

    /**
     * Checks that the next range of nodes is readable. If not, deletes the checkpoint so that the error does not
     * recur on every restart.
     */
    private void requireReadable() {
        int to = Math.min(end, readableUpTo + READ_AHEAD_NODES);
        try {
            nodes.requireReadable(readableUpTo, to);
            readableUpTo = to;
        } catch (VectorsException e) {
            if (e.reason() != Reason.CORRUPT_FILE) {
                throw e;
            }
            graph.deleteCheckpoint();
            // Not CORRUPT_FILE, which would invalidate the intact rows as well.
            throw new VectorsException(Reason.IO_FAILED, e.getMessage() + "; the graph will be rebuilt on restart", e);
        }
    }

    /** Recomputes corrupt codes from their rows. */
    private void reencode(int first, int count) {
        if (count > 0) {
            LOGGER.warn("Re-encoding quantized vectors after checksum mismatch: nodes={} firstNode={}", count, first);
        }
        for (int node = first; node < first + count; node++) {
            inserter.reencode(node);
        }
    }

    /** Adds a node's edges to the in-degrees and returns whether it has any. Skipped and removed nodes have none. */
    private boolean countInEdges(int node) {
        NodeFiles.readSlots(nodes.linksAddress(node), slots);
        boolean connected = false;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = NodeFiles.neighborOf(slots[slot]);
            connected |= neighbor >= 0;
            if (neighbor >= 0 && neighbor < end) {
                nodes.addInEdgePlain(neighbor);
            } else if (neighbor != -1) {
                // A clean checkpoint has no out-of-range edges, so this one is corrupt.
                nodes.setNeighborRelease(node, slot, -1);
            }
        }
        return connected;
    }
}
