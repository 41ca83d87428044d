package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Incremental graph maintenance: verifies a reopened graph, reinserts nodes left unreachable by a crash, and removes
 * deleted nodes.
 *
 * <p>Removal is an in-place version of FreshDiskANN's consolidation (Singh et al. 2021). Once a tenth of the nodes
 * are deleted, a first pass repairs the live nodes' lists to bypass them, and a second pass clears the deleted nodes'
 * lists.
 *
 * <p>The threshold is checked at specific sequence numbers, called barriers. Rows appended after a barrier are not
 * inserted until it advances, so the outcome depends on the operation history and not on timing.
 *
 * <p>Confined to the thread of its inserter.
 */
public final class GraphMaintenance {
    private static final Logger LOGGER = LoggerFactory.getLogger(GraphMaintenance.class);
    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;
    private static final int DELETED_FRACTION_DIVISOR = 10;
    private static final int MIN_DELETED_NODES = 64;
    private static final int READ_AHEAD_NODES = 1024;

    /**
     * Exceeds {@link #DELETED_FRACTION_DIVISOR}, so that a consolidation counts for less than the overwrites that caused
     * it. Otherwise, writes that are admitted by progress could grow the backlog without bound.
     */
    private static final int NODES_PER_INSERTION = 16;

    /** Phase of a consolidation. */
    private enum Phase {
        IDLE,
        REPAIR,
        REMOVE
    }

    private final VectorGraph graph;
    private final GraphInserter inserter;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final AtomicLong processedNodes = new AtomicLong();
    private Phase phase = Phase.IDLE;
    private int cursor;
    private int readableUpTo;
    private int end;
    private long sequence;
    private long removedCount;
    private long deletedAtStart;
    private long unremovedCount;
    private int fallbackEntry;

    GraphMaintenance(VectorGraph graph, GraphInserter inserter, NodeFiles nodes, RowVectors rows) {
        this.graph = graph;
        this.inserter = inserter;
        this.nodes = nodes;
        this.rows = rows;
    }

    /**
     * Processes up to {@code limit} nodes.
     *
     * @return the work count: 0 if idle, and 1 while waiting for other inserters
     */
    public int doWork(int limit) {
        if (!graph.isVerified()) {
            return verify(limit);
        }
        if (graph.unreachableAcquire().count() > 0) {
            return reinsertUnreachable(limit);
        }
        if (phase == Phase.IDLE) {
            if (!graph.isBarrierReached()) {
                // If rows are blocked, other inserters are still processing rows before the barrier.
                return graph.isBlockedByBarrier() ? 1 : 0;
            }
            startConsolidationIfDue();
            return 1;
        }
        int from = cursor;
        graph.dirtyMarker().beginUpdate();
        try {
            while (cursor < end && cursor - from < limit) {
                consolidateNode(cursor++);
            }
            if (cursor == end) {
                finishPhase();
            }
        } finally {
            graph.dirtyMarker().endUpdate();
        }
        return cursor == 0 ? limit : Math.max(1, cursor - from);
    }

    /** Returns the work of verification and consolidation so far, as an equivalent number of insertions. Thread-safe. */
    public long progress() {
        return processedNodes.get() / NODES_PER_INSERTION;
    }

    /** Returns whether a reopened graph is still being read and verified. */
    public boolean isVerifying() {
        return !graph.isVerified();
    }

    /**
     * Handles a reached barrier by advancing it, or by starting a consolidation if one is due.
     *
     * @return whether the barrier advanced, allowing more rows to be inserted
     */
    public boolean tryAdvanceBarrier() {
        if (!graph.isVerified() || phase != Phase.IDLE || !graph.isBarrierReached()) {
            return false;
        }
        startConsolidationIfDue();
        return phase == Phase.IDLE;
    }

    /** Starts a consolidation as of the barrier, or advances the barrier if too few nodes are deleted. */
    private void startConsolidationIfDue() {
        sequence = graph.barrier();
        end = graph.indexedAcquire();
        int live = 0;
        // Find the next change so that the barriers before it can be skipped. A long-lived store can have arbitrarily
        // many between two rows.
        long nextChange = rows.sequence() + 1;
        for (int row = 0; row < end; row++) {
            long deletedAt = rows.deletedAt(row);
            if (deletedAt > sequence) {
                live++;
                nextChange = Math.min(nextChange, deletedAt);
            }
        }
        if (end < rows.rowCount()) {
            nextChange = Math.min(nextChange, rows.createdAt(end));
        }
        long nodeCount = graph.nodeCount();
        if (nodeCount - live - unremovedCount < MIN_DELETED_NODES + nodeCount / DELETED_FRACTION_DIVISOR) {
            graph.advanceBarrier(nextChange);
            return;
        }
        deletedAtStart = nodeCount - live;
        phase = Phase.REPAIR;
        cursor = 0;
        removedCount = 0;
    }

    @HotPath
    private void consolidateNode(int node) {
        boolean live = rows.isLiveAt(node, sequence);
        if (phase == Phase.REPAIR) {
            if (live) {
                inserter.repair(node, sequence);
                processedNodes.incrementAndGet();
                fallbackEntry = node;
            }
        } else if (!live && hasNeighbors(node)) {
            inserter.remove(node, sequence);
            removedCount++;
            processedNodes.incrementAndGet();
        }
    }

    private void finishPhase() {
        cursor = 0;
        if (phase == Phase.REPAIR) {
            replaceDeletedEntries();
            phase = Phase.REMOVE;
        } else {
            graph.addRemoved(removedCount);
            // Nodes counted as deleted but not found by this pass must not trigger another consolidation.
            unremovedCount = Math.max(0, deletedAtStart - removedCount);
            phase = Phase.IDLE;
            graph.advanceBarrier(sequence);
        }
    }

    private void replaceDeletedEntries() {
        EntryPoints entries = graph.entries();
        for (int i = 0; i < entries.count(); i++) {
            int node = entries.node(i);
            if (!rows.isLiveAt(node, sequence)) {
                entries.replace(i, findLiveReplacement(node));
            }
        }
        entries.regroup(nodes, rows);
    }

    /** Returns a live neighbor of a deleted node, so as to cover the same region, or else an arbitrary live node. */
    private int findLiveReplacement(int deletedNode) {
        MemorySegment memory = nodes.mappingsAcquire()[nodes.fileIndex(deletedNode)];
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = nodes.neighbor(memory, nodes.linksOffset(deletedNode), slot);
            if (neighbor >= 0 && rows.isLiveAt(neighbor, sequence)) {
                return neighbor;
            }
        }
        return rows.hasVector(fallbackEntry) ? fallbackEntry : deletedNode;
    }

    @HotPath
    private boolean hasNeighbors(int node) {
        MemorySegment memory = nodes.mappingsAcquire()[nodes.fileIndex(node)];
        long links = nodes.linksOffset(node);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            if (nodes.neighbor(memory, links, slot) >= 0) {
                return true;
            }
        }
        return false;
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
                    graph.addInserted(hasNeighbors(node) ? 0 : 1);
                    inserter.reinsert(node, currentSequence);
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
     * Verifies the code checksums of a reopened graph. Also rebuilds the in-degrees, unless the reachability check
     * already did.
     */
    private int verify(int limit) {
        end = graph.indexedAcquire();
        int from = cursor;
        int connected = 0;
        while (cursor < end && cursor - from < limit) {
            if (cursor == readableUpTo) {
                requireReadable();
            }
            reencode(cursor, graph.countCorruptCodes(cursor));
            connected += !graph.isReachabilityChecked() && countInEdges(cursor) ? 1 : 0;
            cursor++;
        }
        graph.addInserted(connected);
        int verifiedCount = cursor - from;
        processedNodes.addAndGet(verifiedCount);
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
        MemorySegment memory = nodes.mappingsAcquire()[nodes.fileIndex(node)];
        long links = nodes.linksOffset(node);
        boolean connected = false;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = NodeFiles.uncheckedNeighbor(memory, links, slot);
            connected |= neighbor >= 0;
            if (neighbor >= 0 && neighbor < end) {
                nodes.addInEdge(neighbor);
            } else if (neighbor != -1) {
                // A clean checkpoint has no out-of-range edges, so this one is corrupt.
                NodeFiles.setNeighborRelease(memory, links, slot, -1);
            }
        }
        return connected;
    }
}
