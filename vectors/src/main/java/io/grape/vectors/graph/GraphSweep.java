package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.MemorySegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the graph in shape, a few nodes at a call: checks the codes and counts the lists of an opened graph, links again what a death left
 * lost, and takes dead nodes out.
 *
 * <p>Whether a sweep is due is looked at as of certain operations, the marks, and a row that was appended behind a mark is linked when
 * that has been passed: what a sweep does depends on the operations alone. When a tenth of the nodes is dead, every live node's list is repaired; then no live node leads to one that was dead
 * when the sweep began, and those are emptied. FreshDiskANN's consolidation (Singh et al. 2021), done in place. Owned by
 * the thread of its linker.
 */
public final class GraphSweep {
    private static final Logger LOGGER = LoggerFactory.getLogger(GraphSweep.class);
    private static final int DEGREE = NodeLayout.DEGREE;
    private static final int DEAD_DIVISOR = 10;
    private static final int DEAD_FLOOR = 64;
    private static final int READ_AHEAD_NODES = 1024;

    /** What a sweep is at. */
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
     * Looks at up to {@code limit} nodes.
     *
     * @return nodes looked at, or 1 if other linkers are waited for; 0 when nothing is to be done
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
                // Then other linkers are at work on rows before it.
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

    /** Returns whether pages of a graph that was opened have yet to be read and checked. */
    public boolean isOpening() {
        return !graph.isCounted();
    }

    /**
     * Goes on to the next mark if this one is reached and no sweep is due.
     *
     * @return whether it did, so that rows behind this one may be linked
     */
    public boolean passMark() {
        if (!graph.isCounted() || phase != Phase.IDLE || !graph.isMarkReached()) {
            return false;
        }
        begin();
        return phase == Phase.IDLE;
    }

    /** Begins a sweep as of the mark, or passes the mark if too few are dead. */
    private void begin() {
        sequence = graph.mark();
        end = graph.indexedAcquire();
        int live = 0;
        // As of the marks before it nothing is different, and there may be any number of them between two rows of an
        // old store.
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
            // What the numbers called dead and the sweep did not find must not start the next one.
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

    /** A live node that a dead one leads to, as it lies in the same region; else any. */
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

    /** Links lost nodes again, and has searches meet them in the graph from then on. */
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

    /** Checks codes after an opening, and counts in-degrees where that is not done: the lists are those of the checkpoint then. */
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

    /** Every page of an opened graph is asked for once. One that the disk does not give is found here, and not by each start again. */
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
                    Reason.CORRUPT_FILE, e.getMessage() + "; the graph is built again at the next start", e);
        }
    }

    /** Makes codes that were damaged again from their rows. */
    private void recode(int first, int count) {
        if (count > 0) {
            LOGGER.warn("codes of {} nodes from {} on fail their checksum, and are made again", count, first);
        }
        for (int node = first; node < first + count; node++) {
            linker.recode(node);
        }
    }

    /** Returns whether the list holds anything: it is empty of rows that were dead, and of nodes taken out. */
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
                // Damaged: a checkpoint holds no such edge.
                NodeFiles.neighbourRelease(memory, links, slot, -1);
            }
        }
        return linked;
    }
}
