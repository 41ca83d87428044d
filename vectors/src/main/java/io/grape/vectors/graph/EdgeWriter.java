package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;

/**
 * Updates neighbor lists while preserving the last incoming edge of each node.
 *
 * <p>Without this rule, pruning would disconnect duplicate vectors and outliers. An edge that failed the diversity
 * check is marked evictable and may be replaced by any new edge.
 *
 * <p>Each instance is confined to one thread. Several instances may update a graph concurrently.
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

    /** Writes the neighbor list of a new node. */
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
     * Adds an edge. If the list is full, replaces an evictable edge, or prunes the list if there is none.
     *
     * @param must whether to add the edge even if it fails the diversity check
     * @return whether the list now contains the edge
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

    /** Adds an edge if the list has a free slot or an evictable edge. Returns whether the list now contains it. */
    @HotPath
    boolean addIfRoom(int from, int to) {
        locks.lock(from);
        try {
            return addToRoom(nodes.memoriesAcquire()[nodes.file(from)], nodes.linksOffset(from), to);
        } finally {
            locks.unlock(from);
        }
    }

    /** Returns whether the list now contains the edge. */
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
        // Evict from the end, where the farthest neighbors were originally written.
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

    /**
     * Returns true and decrements the target's in-degree if the edge is evictable and is not the target's last
     * incoming edge.
     */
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
        // Count the edge first, so that the target does not appear unreachable.
        nodes.addInEdge(to);
        int free = -1;
        for (int slot = DEGREE - 1; free < 0 && slot >= 0; slot--) {
            free = giveUp(memory, links, slot) ? slot : free;
        }
        // Every edge is diverse or is its target's last incoming edge. Evict the farthest one whose target has another.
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
     * Adds an incoming edge to an unreachable node, trying the selected neighbors first and then all candidates.
     *
     * @return whether an edge was added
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
     * Replaces a neighbor list with the selection, retaining the last incoming edge of any live node where possible.
     *
     * @param sequence edges to nodes deleted as of this sequence number are always removed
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

    /** Removes a node's edges to nodes that are deleted as of {@code sequence}. */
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

    /**
     * Adds a node to the selection to preserve its last incoming edge, displacing the farthest replaceable neighbor
     * if necessary.
     */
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

    /** Exposes the prefetched data so that the JIT cannot eliminate the loads. */
    long ahead() {
        return ahead;
    }
}
