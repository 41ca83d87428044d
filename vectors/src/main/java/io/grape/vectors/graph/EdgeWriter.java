package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * Updates neighbor lists while keeping every node reachable. An edge that failed the diversity check is marked evictable
 * and may be replaced by any new edge, with two exceptions:
 *
 * <ul>
 *   <li>The last edge to a node stays, or pruning would disconnect duplicate vectors.
 *   <li>The edges between a node and its <em>anchor</em> stay. The anchor is one of the node's nearest neighbors, and is in
 *       its first slot. An outlier is near to no node, so it would otherwise keep edges only from other outliers, which a
 *       search for it does not visit.
 * </ul>
 *
 * <p>Each instance is confined to one thread. Several instances may update a graph concurrently.
 */
final class EdgeWriter {
    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;

    /** A hub is the nearest neighbor of many nodes, and needs the rest of its list for navigation. */
    private static final int MAX_ANCHORED_NODES = 20;

    /** Where a deleted node has the edge to the node that took its place. */
    private static final int SUCCESSOR_SLOT = MAX_DEGREE - 1;

    private final NodeFiles nodes;
    private final NodeLocks locks;
    private final RowVectors rows;
    private final NeighborSelector selector;
    private final int[] neighbors = new int[MAX_DEGREE];

    EdgeWriter(NodeFiles nodes, NodeLocks locks, RowVectors rows) {
        this.nodes = nodes;
        this.locks = locks;
        this.rows = rows;
        this.selector = new NeighborSelector(new NodeDistances(nodes, rows));
    }

    /** Writes the neighbor list of a new node. */
    @HotPath
    void writeNew(int node, NeighborSelector edges) {
        nodes.setDiverseSlots(node, (int) ((1L << edges.diverseCount()) - 1));
        for (int slot = 0; slot < edges.selectedCount(); slot++) {
            write(node, slot, edges);
            nodes.addInEdge(edges.selected(slot));
        }
    }

    @HotPath
    private void write(int node, int slot, NeighborSelector edges) {
        nodes.setEdgeRelease(node, slot, edges.selected(slot), slot >= edges.diverseCount());
    }

    /**
     * Adds an edge. If the list is full, replaces an evictable edge, or prunes the list if there is none.
     *
     * @param required whether to add the edge even if it fails the diversity check
     * @return whether the list now contains the edge
     */
    @HotPath
    boolean add(int from, int to, boolean required) {
        locks.lock(from);
        try {

            return addToAvailableSlot(from, to) || addWithPruning(from, to, required);
        } finally {
            locks.unlock(from);
        }
    }

    /** Adds an edge if the list has a free slot or an evictable edge. Returns whether the list now contains it. */
    @HotPath
    boolean addWithoutPruning(int from, int to) {
        locks.lock(from);
        try {
            return addToAvailableSlot(from, to);
        } finally {
            locks.unlock(from);
        }
    }

    /** Returns whether the list now contains the edge. */
    @HotPath
    private boolean addToAvailableSlot(int from, int to) {
        int evictableSlots = nodes.readList(from, neighbors);
        int freeSlot = -1;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            if (neighbors[slot] == to) {
                return true;
            }
            freeSlot = neighbors[slot] < 0 ? slot : freeSlot;
        }
        freeSlot = freeSlot < 0 ? evict(from, evictableSlots) : freeSlot;
        if (freeSlot < 0) {
            return false;
        }
        nodes.addInEdge(to);
        nodes.setDiverseSlots(from, nodes.diverseSlots(from) & ~(1 << freeSlot));
        nodes.setNeighborRelease(from, freeSlot, to);
        return true;
    }

    /** Releases an evictable edge of the list in {@link #neighbors}, and returns its slot, or -1 if all are protected. */
    @HotPath
    private int evict(int from, int evictableSlots) {
        // Evict from the end, where the farthest neighbors were originally written. The first slot holds the anchor.
        for (int slot = MAX_DEGREE - 1; slot > 0; slot--) {
            if ((evictableSlots & 1 << slot) != 0 && tryRelease(from, neighbors[slot])) {
                return slot;
            }
        }
        return -1;
    }

    /** Returns true and decrements the target's in-degree unless the target depends on this edge. */
    @HotPath
    private boolean tryRelease(int from, int to) {
        return nodes.anchorOf(to) != from && nodes.removeInEdgeUnlessLast(to);
    }

    /** Requires that {@link #neighbors} holds the list, which is full. */
    @HotPath
    private boolean addWithPruning(int from, int to, boolean required) {
        long links = nodes.linksAddress(from);
        selector.reset(from);
        selector.add(to);
        for (int neighbor : neighbors) {
            selector.add(neighbor);
        }
        selector.select(Integer.toUnsignedLong(nodes.diverseSlots(from)) << 1);
        int diverseSlots = (int) (selector.diverseCandidates() >>> 1);
        for (int pruned = ~diverseSlots; pruned != 0; pruned &= pruned - 1) {
            int slot = Integer.numberOfTrailingZeros(pruned);
            nodes.setEdgeRelease(from, slot, neighbors[slot], true);
        }
        nodes.setDiverseSlots(from, diverseSlots);
        if (!selector.isSelected(to) && !required) {
            return false;
        }
        // Count the edge first, so that the target does not appear unreachable.
        nodes.addInEdge(to);
        int freeSlot = evict(from, nodes.readList(from, neighbors));
        // Every edge is diverse or is protected. Evict the farthest one that is not protected.
        for (int i = selector.selectedCount() - 1; freeSlot < 0 && i >= 0; i--) {
            int neighbor = selector.selected(i);
            if (neighbor != to && neighbor != nodes.anchorOf(from) && tryRelease(from, neighbor)) {
                freeSlot = slotOf(links, neighbor);
            }
        }
        if (freeSlot < 0) {
            nodes.removeInEdge(to);
            return false;
        }
        nodes.setDiverseSlots(
                from, selector.isSelected(to) ? diverseSlots | 1 << freeSlot : diverseSlots & ~(1 << freeSlot));
        nodes.setNeighborRelease(from, freeSlot, to);
        return true;
    }

    /** Returns the slot of a neighbor, or {@link #MAX_DEGREE} if there is none. */
    @HotPath
    private int slotOf(long links, int neighbor) {
        int slot = 0;
        while (slot < MAX_DEGREE && nodes.neighbor(links, slot) != neighbor) {
            slot++;
        }
        return slot;
    }

    /** Makes the nearest neighbor that has room for it the anchor of a node whose list has just been written. */
    @HotPath
    void anchor(int node, NeighborSelector candidates) {
        for (int rank = 0; rank < Math.min(candidates.count(), MAX_DEGREE); rank++) {
            int neighbor = candidates.nearest(rank);
            if (canAnchor(neighbor, node) && moveToFirstSlot(node, neighbor) && add(neighbor, node, true)) {
                return;
            }
        }
    }

    @HotPath
    private boolean canAnchor(int anchor, int node) {
        nodes.readList(anchor, neighbors);
        int availableSlots = 0;
        for (int neighbor : neighbors) {
            boolean isAvailable = neighbor < 0 || neighbor == node || nodes.anchorOf(neighbor) != anchor;
            if (isAvailable && ++availableSlots > MAX_DEGREE - MAX_ANCHORED_NODES) {
                return true;
            }
        }
        return false;
    }

    /** Swaps an edge with the first one. Returns false if the list does not contain it. */
    @HotPath
    private boolean moveToFirstSlot(int node, int neighbor) {
        locks.lock(node);
        try {
            long links = nodes.linksAddress(node);
            int slot = slotOf(links, neighbor);
            if (slot > 0 && slot < MAX_DEGREE) {
                nodes.setNeighborRelease(node, slot, nodes.anchorOf(node));
                nodes.setNeighborRelease(node, 0, neighbor);
                nodes.setDiverseSlots(node, nodes.diverseSlots(node) & ~(1 | 1 << slot));
            }
            return slot < MAX_DEGREE;
        } finally {
            locks.unlock(node);
        }
    }

    /**
     * Adds an incoming edge to an unreachable node, trying the selected neighbors first and then all candidates.
     *
     * @return whether an edge was added
     */
    @HotPath
    boolean ensureIncomingEdge(int node, NeighborSelector from) {
        for (int i = 0; i < from.selectedCount(); i++) {
            if (add(from.selected(i), node, true)) {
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
     * Replaces a neighbor list with the selection, retaining the edges that live nodes depend on where possible.
     *
     * @param sequence edges to nodes deleted as of this sequence number are always removed
     */
    @HotPath
    void replace(int node, NeighborSelector edges, long sequence) {
        locks.lock(node);
        try {
            long links = nodes.linksAddress(node);
            nodes.setDiverseSlots(node, 0);
            for (int i = 0; i < edges.selectedCount(); i++) {
                nodes.addInEdge(edges.selected(i));
            }
            for (int slot = 0; slot < MAX_DEGREE; slot++) {
                int neighbor = nodes.neighbor(links, slot);
                if (neighbor < 0) {
                    continue;
                }
                if (!rows.isLiveAt(neighbor, sequence) || edges.isSelected(neighbor)) {
                    nodes.removeInEdge(neighbor);
                } else if (!tryRelease(node, neighbor) && !retainEdge(node, neighbor, edges)) {
                    nodes.removeInEdge(neighbor);
                }
            }
            for (int slot = 0; slot < MAX_DEGREE; slot++) {
                if (slot < edges.selectedCount()) {
                    write(node, slot, edges);
                } else {
                    nodes.setNeighborRelease(node, slot, -1);
                }
            }
        } finally {
            locks.unlock(node);
        }
    }

    /** Copies the list of a deleted node to a new node with the same vector, and links the former to the latter. */
    @HotPath
    void succeed(int old, int node) {
        locks.lock(old);
        try {
            int evictableSlots = nodes.readList(old, neighbors);
            for (int slot = 0; slot < MAX_DEGREE; slot++) {
                if (neighbors[slot] >= 0) {
                    nodes.setEdgeRelease(node, slot, neighbors[slot], (evictableSlots & 1 << slot) != 0);
                    // The old node loses the edge in that slot.
                    if (slot != SUCCESSOR_SLOT) {
                        nodes.addInEdge(neighbors[slot]);
                    }
                }
            }
            nodes.setDiverseSlots(node, nodes.diverseSlots(old));
            nodes.addInEdge(node);
            nodes.setNeighborRelease(old, SUCCESSOR_SLOT, node);
        } finally {
            locks.unlock(old);
        }
    }

    /** Returns the node that {@link #succeed} linked a node to. Without one, returns another neighbor or -1. */
    @HotPath
    int possibleSuccessor(int node) {
        return nodes.neighbor(nodes.linksAddress(node), SUCCESSOR_SLOT);
    }

    /** Moves an edge, if it exists, to a node with the same vector. */
    @HotPath
    void move(int from, int oldTarget, int newTarget) {
        locks.lock(from);
        try {
            long links = nodes.linksAddress(from);
            int slot = slotOf(links, oldTarget);
            if (slot == MAX_DEGREE) {
                return;
            }
            int duplicate = slotOf(links, newTarget);
            nodes.setEdgeRelease(from, slot, newTarget, NodeFiles.isEvictable(links, slot));
            if (duplicate == MAX_DEGREE) {
                nodes.addInEdge(newTarget);
            } else {
                nodes.setNeighborRelease(from, Math.max(slot, duplicate), -1);
            }
            nodes.removeInEdge(oldTarget);
        } finally {
            locks.unlock(from);
        }
    }

    /** Applies a repair to the slots that no other thread has changed since it was computed. */
    @HotPath
    void redirect(int node, ListRepair repair) {
        locks.lock(node);
        try {
            long links = nodes.linksAddress(node);
            nodes.setDiverseSlots(node, nodes.diverseSlots(node) & ~repair.lostSlots());
            for (int remaining = repair.lostSlots(); remaining != 0; remaining &= remaining - 1) {
                int slot = Integer.numberOfTrailingZeros(remaining);
                int to = repair.after(slot);
                if (nodes.neighbor(links, slot) != repair.before(slot)) {
                    continue;
                }
                nodes.removeInEdge(repair.before(slot));
                if (to >= 0 && slotOf(links, to) == MAX_DEGREE) {
                    nodes.addInEdge(to);
                    nodes.setEdgeRelease(node, slot, to, repair.isEvictable(slot));
                } else {
                    nodes.setNeighborRelease(node, slot, -1);
                }
            }
            fillFirstSlot(node);
        } finally {
            locks.unlock(node);
        }
    }

    /** Moves an edge to an empty first slot, by which a search that samples rows recognizes the nodes. */
    @HotPath
    private void fillFirstSlot(int node) {
        long links = nodes.linksAddress(node);
        for (int slot = 1; slot < MAX_DEGREE && nodes.neighbor(links, 0) < 0; slot++) {
            int neighbor = nodes.neighbor(links, slot);
            if (neighbor >= 0) {
                nodes.setEdgeRelease(node, 0, neighbor, NodeFiles.isEvictable(links, slot));
                nodes.setNeighborRelease(node, slot, -1);
            }
        }
    }

    /** Empties a slot, and returns the neighbor that it had or -1. */
    @HotPath
    int clear(int node, int slot) {
        locks.lock(node);
        try {
            int neighbor = nodes.neighbor(nodes.linksAddress(node), slot);
            if (neighbor >= 0) {
                nodes.setNeighborRelease(node, slot, -1);
                nodes.removeInEdge(neighbor);
            }
            return neighbor;
        } finally {
            locks.unlock(node);
        }
    }

    /**
     * Adds a node to the selection to preserve an edge that it depends on, displacing the farthest replaceable neighbor
     * if necessary.
     */
    @HotPath
    private boolean retainEdge(int node, int neighbor, NeighborSelector edges) {
        boolean retained = edges.tryAppend(neighbor);
        for (int i = edges.selectedCount() - 1; !retained && i >= 0; i--) {
            if (tryRelease(node, edges.selected(i))) {
                edges.replace(i, neighbor);
                retained = true;
            }
        }
        return retained;
    }
}
