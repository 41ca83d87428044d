package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.MemorySegment;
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
public final class GraphSweep {
    private static final Logger LOGGER = LoggerFactory.getLogger(GraphSweep.class);
    private static final int DEGREE = NodeLayout.DEGREE;
    private static final int DEAD_DIVISOR = 10;
    private static final int DEAD_FLOOR = 64;
    private static final int READ_AHEAD_NODES = 1024;

    /** Phase of a consolidation. */
    private enum Phase {
        IDLE,
        REPAIR,
        RETIRE
    }

    private final VectorGraph graph;
    private final Linker linker;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private Phase phase = Phase.IDLE;
    private int cursor;
    private int readable;
    private int end;
    private long sequence;
    private long retired;
    private long deadAtBegin;
    private long keptDead;
    private int spare;

    GraphSweep(VectorGraph graph, Linker linker, NodeFiles nodes, RowVectors rows) {
        this.graph = graph;
        this.linker = linker;
        this.nodes = nodes;
        this.rows = rows;
    }

    /**
     * Processes up to {@code limit} nodes.
     *
     * @return the work count: 0 if idle, and 1 while waiting for other inserters
     */
    public int work(int limit) {
        if (!graph.isCounted()) {
            return count(limit);
        }
        if (graph.lostAcquire().count() > 0) {
            return mend(limit);
        }
        if (phase == Phase.IDLE) {
            if (!graph.isMarkReached()) {
                // If rows are blocked, other inserters are still processing rows before the barrier.
                return graph.isMarkWaitedFor() ? 1 : 0;
            }
            begin();
            return 1;
        }
        int from = cursor;
        graph.changes().begin();
        try {
            while (cursor < end && cursor - from < limit) {
                step(cursor++);
            }
            if (cursor == end) {
                finishPhase();
            }
        } finally {
            graph.changes().end();
        }
        return cursor == 0 ? limit : Math.max(1, cursor - from);
    }

    /** Returns whether a reopened graph is still being read and verified. */
    public boolean isOpening() {
        return !graph.isCounted();
    }

    /**
     * Handles a reached barrier by advancing it, or by starting a consolidation if one is due.
     *
     * @return whether the barrier advanced, allowing more rows to be inserted
     */
    public boolean passMark() {
        if (!graph.isCounted() || phase != Phase.IDLE || !graph.isMarkReached()) {
            return false;
        }
        begin();
        return phase == Phase.IDLE;
    }

    /** Starts a consolidation as of the barrier, or advances the barrier if too few nodes are deleted. */
    private void begin() {
        sequence = graph.mark();
        end = graph.indexedAcquire();
        int live = 0;
        // Find the next change so that the barriers before it can be skipped. A long-lived store can have arbitrarily
        // many between two rows.
        long nextChange = rows.sequence() + 1;
        for (int row = 0; row < end; row++) {
            long endedAt = rows.endedAt(row);
            if (endedAt > sequence) {
                live++;
                nextChange = Math.min(nextChange, endedAt);
            }
        }
        if (end < rows.rowCount()) {
            nextChange = Math.min(nextChange, rows.createdAt(end));
        }
        long inGraph = graph.nodeCount();
        if (inGraph - live - keptDead < DEAD_FLOOR + inGraph / DEAD_DIVISOR) {
            graph.passMark(nextChange);
            return;
        }
        deadAtBegin = inGraph - live;
        phase = Phase.REPAIR;
        cursor = 0;
        retired = 0;
    }

    @HotPath
    private void step(int node) {
        boolean live = rows.isLiveAt(node, sequence);
        if (phase == Phase.REPAIR) {
            if (live) {
                linker.repair(node, sequence);
                spare = node;
            }
        } else if (!live && isLinked(node)) {
            linker.retire(node, sequence);
            retired++;
        }
    }

    private void finishPhase() {
        cursor = 0;
        if (phase == Phase.REPAIR) {
            replaceDeadEntries();
            phase = Phase.RETIRE;
        } else {
            graph.addRetired(retired);
            // Nodes counted as deleted but not found by this pass must not trigger another consolidation.
            keptDead = Math.max(0, deadAtBegin - retired);
            phase = Phase.IDLE;
            graph.passMark(sequence);
        }
    }

    private void replaceDeadEntries() {
        EntryPoints entries = graph.entries();
        for (int i = 0; i < entries.count(); i++) {
            int node = entries.node(i);
            if (!rows.isLiveAt(node, sequence)) {
                entries.replace(i, liveNear(node));
            }
        }
        entries.group(rows);
    }

    /** Returns a live neighbor of a deleted node, so as to cover the same region, or else an arbitrary live node. */
    private int liveNear(int dead) {
        MemorySegment memory = nodes.memoriesAcquire()[nodes.file(dead)];
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = NodeFiles.neighbour(memory, nodes.linksOffset(dead), slot);
            if (neighbour >= 0 && rows.isLiveAt(neighbour, sequence)) {
                return neighbour;
            }
        }
        return spare;
    }

    @HotPath
    private boolean isLinked(int node) {
        MemorySegment memory = nodes.memoriesAcquire()[nodes.file(node)];
        long links = nodes.linksOffset(node);
        for (int slot = 0; slot < DEGREE; slot++) {
            if (NodeFiles.neighbour(memory, links, slot) >= 0) {
                return true;
            }
        }
        return false;
    }

    /** Reinserts up to {@code limit} unreachable nodes and publishes the remaining set to searches. */
    private int mend(int limit) {
        LostNodes lost = graph.lostAcquire();
        int count = Math.min(limit, lost.count());
        long now = rows.sequence();
        graph.changes().begin();
        try {
            for (int i = 0; i < count; i++) {
                int node = lost.row(i);
                if (rows.isLiveAt(node, now)) {
                    graph.addLinked(isLinked(node) ? 0 : 1);
                    linker.mend(node, now);
                }
            }
        } finally {
            graph.changes().end();
        }
        graph.lostRelease(lost.without(count));
        if (count == lost.count()) {
            graph.entries().group(rows);
        }
        return count;
    }

    /**
     * Verifies the code checksums of a reopened graph. Also rebuilds the in-degrees, unless the reachability check
     * already did.
     */
    private int count(int limit) {
        end = graph.indexedAcquire();
        int from = cursor;
        int linked = 0;
        while (cursor < end && cursor - from < limit) {
            if (cursor == readable) {
                requireReadable();
            }
            recode(cursor, graph.damagedCodes(cursor));
            linked += !graph.isSurveyed() && countList(cursor) ? 1 : 0;
            cursor++;
        }
        graph.addLinked(linked);
        int counted = cursor - from;
        if (cursor == end) {
            cursor = 0;
            graph.entries().group(rows);
            graph.setCounted();
        }
        return Math.max(1, counted);
    }

    /**
     * Checks that the next range of nodes is readable. If not, deletes the checkpoint so that the error does not
     * recur on every restart.
     */
    private void requireReadable() {
        int to = Math.min(end, readable + READ_AHEAD_NODES);
        try {
            nodes.requireReadable(readable, to);
            readable = to;
        } catch (VectorsException e) {
            if (e.reason() != Reason.CORRUPT_FILE) {
                throw e;
            }
            graph.forgetCheckpoint();
            throw new VectorsException(
                    Reason.CORRUPT_FILE, e.getMessage() + "; the graph will be rebuilt on restart", e);
        }
    }

    /** Recomputes corrupt codes from their rows. */
    private void recode(int first, int count) {
        if (count > 0) {
            LOGGER.warn("Re-encoding quantized vectors after checksum mismatch: nodes={} firstNode={}", count, first);
        }
        for (int node = first; node < first + count; node++) {
            linker.recode(node);
        }
    }

    /** Adds a node's edges to the in-degrees and returns whether it has any. Skipped and removed nodes have none. */
    private boolean countList(int node) {
        MemorySegment memory = nodes.memoriesAcquire()[nodes.file(node)];
        long links = nodes.linksOffset(node);
        boolean linked = false;
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = NodeFiles.neighbour(memory, links, slot);
            linked |= neighbour >= 0;
            if (neighbour >= 0 && neighbour < end) {
                nodes.addInEdge(neighbour);
            } else if (neighbour != -1) {
                // A clean checkpoint has no out-of-range edges, so this one is corrupt.
                NodeFiles.neighbourRelease(memory, links, slot, -1);
            }
        }
        return linked;
    }
}
