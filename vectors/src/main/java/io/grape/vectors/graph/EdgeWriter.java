package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;

/**
 * Changes lists of edges, and never takes the last edge that leads to a node.
 *
 * <p>Without that rule nodes fall out of reach: equal vectors, of which a list keeps one, and outliers, which nobody's
 * nearest are. One thread each; several may be at work.
 */
final class EdgeWriter {
    private static final int DEGREE = NodeLayout.DEGREE;

    private final NodeFiles nodes;
    private final NodeLocks locks;
    private final RowVectors rows;
    private final EdgeSelection selection;
    private long ahead;

    EdgeWriter(NodeFiles nodes, NodeLocks locks, RowVectors rows) {
        this.nodes = nodes;
        this.locks = locks;
        this.rows = rows;
        this.selection = new EdgeSelection(rows);
    }

    /** Gives a new node its edges, nearest first. */
    @HotPath
    void writeNew(int node, EdgeSelection edges) {
        MemorySegment memory = nodes.memoriesAcquire()[nodes.file(node)];
        long links = nodes.linksOffset(node);
        for (int slot = 0; slot < edges.chosenCount(); slot++) {
            write(memory, links, slot, edges);
            nodes.addInEdge(edges.chosen(slot));
        }
    }

    @HotPath
    private static void write(MemorySegment memory, long links, int slot, EdgeSelection edges) {
        if (slot < edges.diverseCount()) {
            NodeFiles.neighbourRelease(memory, links, slot, edges.chosen(slot));
        } else {
            NodeFiles.spareRelease(memory, links, slot, edges.chosen(slot));
        }
    }

    /**
     * Adds an edge to a list; a full one gives up a spare edge for it, or is chosen anew if it has none.
     *
     * @param must whether the edge has to be taken even if others are better
     * @return whether the list has the edge now
     */
    @HotPath
    boolean add(int from, int to, boolean must) {
        locks.lock(from);
        try {
            MemorySegment memory = nodes.memoriesAcquire()[nodes.file(from)];
            long links = nodes.linksOffset(from);
            return addToRoom(memory, links, to) || addToFull(memory, links, from, to, must);
        } finally {
            locks.unlock(from);
        }
    }

    /** Adds an edge if the list has a free slot or a spare edge; returns whether it has the edge now. */
    @HotPath
    boolean addIfRoom(int from, int to) {
        locks.lock(from);
        try {
            return addToRoom(nodes.memoriesAcquire()[nodes.file(from)], nodes.linksOffset(from), to);
        } finally {
            locks.unlock(from);
        }
    }

    /** Returns whether the edge is there now. */
    @HotPath
    private boolean addToRoom(MemorySegment memory, long links, int to) {
        int free = -1;
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = NodeFiles.neighbour(memory, links, slot);
            if (neighbour == to) {
                return true;
            }
            free = neighbour < 0 ? slot : free;
        }
        // The last ones were the farthest when the list was written.
        for (int slot = DEGREE - 1; free < 0 && slot >= 0; slot--) {
            free = giveUp(memory, links, slot) ? slot : free;
        }
        if (free < 0) {
            return false;
        }
        nodes.addInEdge(to);
        NodeFiles.neighbourRelease(memory, links, free, to);
        return true;
    }

    /** Whether a slot holds a spare edge that is not the last one to its node; it is counted off then. */
    @HotPath
    private boolean giveUp(MemorySegment memory, long links, int slot) {
        return NodeFiles.isSpare(memory, links, slot) && nodes.dropInEdge(NodeFiles.neighbour(memory, links, slot));
    }

    @HotPath
    private boolean addToFull(MemorySegment memory, long links, int from, int to, boolean must) {
        long read = rows.touch(from);
        for (int slot = 0; slot < DEGREE; slot++) {
            read += rows.touch(NodeFiles.neighbour(memory, links, slot));
        }
        ahead = read;
        selection.begin(from);
        selection.add(to);
        for (int slot = 0; slot < DEGREE; slot++) {
            selection.add(NodeFiles.neighbour(memory, links, slot));
        }
        selection.select();
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = NodeFiles.neighbour(memory, links, slot);
            if (!selection.isChosen(neighbour)) {
                NodeFiles.spareRelease(memory, links, slot, neighbour);
            }
        }
        if (!selection.isChosen(to) && !must) {
            return false;
        }
        // Counted first, so that it is not taken for one that nothing leads to.
        nodes.addInEdge(to);
        int free = -1;
        for (int slot = DEGREE - 1; free < 0 && slot >= 0; slot--) {
            free = giveUp(memory, links, slot) ? slot : free;
        }
        // All 32 chosen, or the only edges to their nodes: give up the farthest that is not.
        for (int i = selection.chosenCount() - 1; free < 0 && i >= 0; i--) {
            int neighbour = selection.chosen(i);
            if (neighbour != to && nodes.dropInEdge(neighbour)) {
                free = slotOf(memory, links, neighbour);
            }
        }
        if (free < 0) {
            nodes.removeInEdge(to);
            return false;
        }
        NodeFiles.neighbourRelease(memory, links, free, to);
        return true;
    }

    @HotPath
    private static int slotOf(MemorySegment memory, long links, int neighbour) {
        int slot = 0;
        while (NodeFiles.neighbour(memory, links, slot) != neighbour) {
            slot++;
        }
        return slot;
    }

    /**
     * Makes a node reachable that nothing leads to: from the nearest chosen node that can take the edge, else from the
     * nearest candidate that can.
     *
     * @return whether one could
     */
    @HotPath
    boolean force(int node, EdgeSelection from) {
        for (int i = 0; i < from.chosenCount(); i++) {
            if (add(from.chosen(i), node, true)) {
                return true;
            }
        }
        for (int i = 0; i < from.count(); i++) {
            if (add(from.candidate(i), node, true)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Replaces a list by what was chosen; edges that are the only ones to a live node stay while there is room.
     *
     * @param sequence nodes that died up to it lose their edge in any case
     */
    @HotPath
    void replace(int node, EdgeSelection edges, long sequence) {
        locks.lock(node);
        try {
            MemorySegment memory = nodes.memoriesAcquire()[nodes.file(node)];
            long links = nodes.linksOffset(node);
            for (int i = 0; i < edges.chosenCount(); i++) {
                nodes.addInEdge(edges.chosen(i));
            }
            for (int slot = 0; slot < DEGREE; slot++) {
                int neighbour = NodeFiles.neighbour(memory, links, slot);
                if (neighbour < 0) {
                    continue;
                }
                if (!rows.isLiveAt(neighbour, sequence)) {
                    nodes.removeInEdge(neighbour);
                } else if (!nodes.dropInEdge(neighbour) && !keep(neighbour, edges)) {
                    nodes.removeInEdge(neighbour);
                }
            }
            for (int slot = 0; slot < DEGREE; slot++) {
                if (slot < edges.chosenCount()) {
                    write(memory, links, slot, edges);
                } else {
                    NodeFiles.neighbourRelease(memory, links, slot, -1);
                }
            }
        } finally {
            locks.unlock(node);
        }
    }

    /** Takes the edges to nodes that died up to an operation out of a list. */
    @HotPath
    void dropDead(int node, long sequence) {
        locks.lock(node);
        try {
            MemorySegment memory = nodes.memoriesAcquire()[nodes.file(node)];
            long links = nodes.linksOffset(node);
            for (int slot = 0; slot < DEGREE; slot++) {
                int neighbour = NodeFiles.neighbour(memory, links, slot);
                if (neighbour >= 0 && !rows.isLiveAt(neighbour, sequence)) {
                    nodes.removeInEdge(neighbour);
                    NodeFiles.neighbourRelease(memory, links, slot, -1);
                }
            }
        } finally {
            locks.unlock(node);
        }
    }

    /** Keeps the only edge to a node, in the place of the farthest chosen one if need be. */
    @HotPath
    private boolean keep(int neighbour, EdgeSelection edges) {
        boolean kept = edges.force(neighbour);
        for (int i = edges.chosenCount() - 1; !kept && i >= 0; i--) {
            if (nodes.dropInEdge(edges.chosen(i))) {
                edges.replace(i, neighbour);
                kept = true;
            }
        }
        return kept;
    }

    /** What was read ahead, so that reading it is not left out. */
    long ahead() {
        return ahead;
    }
}
