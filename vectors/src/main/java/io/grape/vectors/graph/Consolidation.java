package io.grape.vectors.graph;

/**
 * Removes deleted nodes from a graph in bounded steps, concurrently with insertions (after FreshDiskANN; Singh et al.
 * 2021).
 *
 * <p>A pass starts once a tenth of the nodes are deleted, so its cost per deletion is constant. It takes the oldest
 * deletions, and at most a quarter of a large graph, because the remaining nodes must be enough to bridge the gaps.
 * Nodes that were deleted later are treated as live until their own pass.
 *
 * <p>Insertions never wait for a pass. They ignore the nodes that it removes, so a repaired list stays repaired. A pass
 * keeps no durable state: after a restart, the deleted nodes that still have edges are counted again.
 *
 * <p>Thread-safe. Any number of inserters may run steps at the same time, each holding a reader pin.
 */
final class Consolidation {
    /** Maximum number of nodes that a step changes. Repairing them costs about as much as one insertion. */
    static final int NODES_PER_STEP = 16;

    /** Maximum number of rows or deletions that a step examines. */
    private static final int ROWS_PER_STEP = 256;

    private static final int MIN_DELETED_NODES = 64;
    private static final int MIN_DELETED_DIVISOR = 10;
    private static final int MAX_DELETED_DIVISOR = 4;

    private enum Phase {
        /** Follows the store's deletions until a pass is due. */
        COUNT,
        /** Redirects the edges that lead to the counted nodes. */
        REPAIR,
        /** Clears the lists of the counted nodes. */
        REMOVE
    }

    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final EntryPoints nextEntries = new EntryPoints();
    private volatile Phase phase = Phase.COUNT;
    private volatile long sequence;
    private long countedSequence;
    private int countedNodes;
    private int nextDeletionToCount;
    private int nextDeletionToRemove;
    private int nextRow;
    private int claimedAtStart;
    private int runningSteps;

    Consolidation(VectorGraph graph, NodeFiles nodes, RowVectors rows) {
        this.graph = graph;
        this.nodes = nodes;
        this.rows = rows;
    }

    /** Returns the sequence number as of which deleted nodes are removed or being removed, or 0 before any pass. */
    long sequence() {
        return sequence;
    }

    /** Offers a new node to the entry points that take over after the current pass. */
    void onInserted(int node) {
        if (phase == Phase.REPAIR) {
            nextEntries.offer(node);
        }
    }

    boolean isRunning() {
        return phase != Phase.COUNT;
    }

    /**
     * Runs one step, and returns false if none is due or the next depends on another thread.
     *
     * @param batch scratch space for {@link #NODES_PER_STEP} nodes
     */
    boolean step(GraphInserter inserter, int[] batch) {
        if (!isRunning()) {
            return graph.isVerified() && graph.unreachableAcquire().count() == 0 && countDeletions();
        }
        int count = claim(batch);
        if (count < 0) {
            return tryFinishPhase(inserter);
        }
        process(inserter, batch, count);
        return true;
    }

    /** Starts a pass if one is due. Returns whether more steps are needed. */
    private synchronized boolean countDeletions() {
        if (isRunning()) {
            return true;
        }
        long nodeCount = graph.nodeCount();
        long minNodes = MIN_DELETED_NODES + nodeCount / MIN_DELETED_DIVISOR;
        long maxNodes = Math.max(minNodes, nodeCount / MAX_DELETED_DIVISOR);
        int end = rows.deletionCount(graph.indexedSequence());
        for (int i = 0; nextDeletionToCount < end && countedNodes < maxNodes; i++) {
            if (i == ROWS_PER_STEP) {
                return true;
            }
            int row = rows.deletedRow(nextDeletionToCount++);
            if (isNode(row)) {
                countedNodes++;
                countedSequence = Math.max(countedSequence, rows.deletedAt(row));
            }
        }
        // The last nodes stay even if they are deleted, so that new ones have a graph to join.
        if (countedNodes < minNodes || countedNodes > nodeCount / 2) {
            return false;
        }
        // Until the pass ends, some nodes may have edges only from removed ones. A restart has to look for them.
        graph.dirtyMarker().beginUpdate();
        sequence = countedSequence;
        nextRow = 0;
        nextEntries.clear();
        phase = Phase.REPAIR;
        // Only the insertions claimed so far can have missed the new sequence number.
        claimedAtStart = graph.claimed();
        return true;
    }

    private boolean isNode(int row) {
        return row < graph.indexedAcquire() && nodes.hasNeighbors(row);
    }

    /** Takes the next nodes of the current phase. Returns their number, or -1 if there is nothing to examine. */
    private synchronized int claim(int[] batch) {
        int count = 0;
        int examined = 0;
        for (; count < NODES_PER_STEP && examined < ROWS_PER_STEP && hasUnclaimed(); examined++) {
            int row = phase == Phase.REPAIR ? nextRow++ : rows.deletedRow(nextDeletionToRemove++);
            if (phase == Phase.REMOVE && isNode(row)) {
                batch[count++] = row;
            } else if (phase == Phase.REPAIR && rows.isLiveAt(row, sequence) && isNode(row)) {
                batch[count++] = row;
                nextEntries.offer(row);
            }
        }
        if (examined == 0) {
            return -1;
        }
        runningSteps++;
        return count;
    }

    private boolean hasUnclaimed() {
        // Later nodes need no repair, and would keep a pass from ending.
        return phase == Phase.REPAIR
                ? nextRow < Math.min(claimedAtStart, graph.indexedAcquire())
                : phase == Phase.REMOVE && nextDeletionToRemove < nextDeletionToCount;
    }

    /** Processes claimed nodes. The phase cannot change meanwhile. */
    private void process(GraphInserter inserter, int[] batch, int count) {
        try {
            for (int i = 0; i < count; i++) {
                if (phase == Phase.REPAIR) {
                    inserter.repair(batch[i], sequence);
                } else {
                    inserter.remove(batch[i], sequence);
                    graph.addRemoved(1);
                }
            }
            graph.counters().add(GraphCounter.MAINTAINED_NODES, count);
        } finally {
            synchronized (this) {
                runningSteps--;
            }
        }
    }

    private synchronized boolean tryFinishPhase(GraphInserter inserter) {
        if (!isRunning() || runningSteps > 0 || nextRow < claimedAtStart || hasUnclaimed()) {
            return false;
        }
        if (phase == Phase.REPAIR) {
            connectEntries(inserter);
            // A new sample follows the data when whole regions are replaced.
            graph.entries().replaceAll(nextEntries);
            graph.entries().regroup(nodes, rows);
            // After a crash or remap, a deleted row without a list may get edges again, which no insertion counts.
            graph.setNodeCount(nextEntries.offered() + countedNodes);
            countedNodes = 0;
            phase = Phase.REMOVE;
        } else {
            graph.dirtyMarker().endUpdate();
            phase = Phase.COUNT;
        }
        return true;
    }

    /** Gives an incoming edge to the nodes that searches reach only because they are entry points. */
    private void connectEntries(GraphInserter inserter) {
        for (int i = 0; i < graph.entries().count(); i++) {
            int entry = graph.entries().node(i);
            if (nodes.inDegree(entry) == 0 && rows.isLiveAt(entry, sequence)) {
                inserter.addIncomingEdge(entry, sequence);
            }
        }
    }
}
