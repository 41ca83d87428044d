package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.query.WorkMeter;
import java.lang.foreign.MemorySegment;

/**
 * Inserts nodes into the graph, concurrently with searches and other inserters.
 *
 * <p>A node's code and neighbor list are fully written before any edge points to it. Each instance is confined to one
 * thread, which must hold a reader pin.
 */
public final class GraphInserter implements AutoCloseable {
    /** Value of {@link #currentNode} when no insertion is in progress. */
    static final int IDLE = Integer.MAX_VALUE;

    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;

    /** Maximum number of search results considered as neighbors. Later results are rarely selected. */
    private static final int MAX_CANDIDATES = 96;

    /**
     * Number of a new node's neighbors that are offered a reverse edge. Diverse neighbors are offered one even beyond
     * this number.
     */
    private static final int REVERSE_EDGES = 20;

    /** Maximum number of equal vectors among the candidates. */
    private static final int MAX_COPIES = 4;

    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final NodeScorer scorer;
    private final BeamSearch search;
    private final NeighborSelector selector;
    private final EdgeWriter writer;
    private final int efConstruction;

    /** The {@link DistanceGrowth} sample from the last insertion. */
    private double growthSample;

    /** The node being inserted. Guarded by the graph's lock. */
    int currentNode = IDLE;

    GraphInserter(VectorGraph graph, NodeFiles nodes, NodeLocks locks, RowVectors rows) {
        this.graph = graph;
        this.nodes = nodes;
        this.rows = rows;
        this.scorer = new NodeScorer(nodes, rows, false);
        this.search = new BeamSearch(graph, scorer);
        this.selector = new NeighborSelector(new NodeDistances(nodes, rows));
        this.writer = new EdgeWriter(nodes, locks, rows);
        this.efConstruction = graph.config().efConstruction();
    }

    /**
     * Inserts the next row, as of the sequence number given by {@link VectorGraph#insertSequence}.
     *
     * @return whether a row was available
     * @throws io.grape.vectors.model.VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, leaving the
     *     graph unchanged
     */
    public boolean insertNext() {
        int node = graph.claim(this);
        if (node < 0) {
            return false;
        }
        long sequence = graph.insertSequence(node);
        boolean live = rows.isLiveAt(node, sequence);
        growthSample = DistanceGrowth.NO_SAMPLE;
        try {
            if (live) {
                insert(node, sequence);
            }
        } finally {
            graph.complete(this, live, growthSample);
        }
        if (graph.entries().isGroupingDue()) {
            graph.entries().regroup(nodes, rows);
        }
        return true;
    }

    /** Recomputes a node's code from its row. */
    void reencode(int node) {
        if (rows.hasVector(node)) {
            writeCode(node);
        }
    }

    @HotPath
    private void insert(int node, long sequence) {
        writeCode(node);
        selectNeighbors(node, sequence);
        growthSample = DistanceGrowth.sample(search.beam());
        writer.writeNew(node, selector);
        addReverseEdges(node);
        if (nodes.inDegree(node) == 0) {
            writer.ensureIncomingEdge(node, selector);
        }
    }

    /** Tries to add an edge from the selected neighbors back to the node. Returns whether any was added. */
    @HotPath
    private boolean addReverseEdges(int node) {
        boolean added = false;
        for (int i = 0; i < selector.diverseCount(); i++) {
            added |= writer.add(selector.selected(i), node, false);
        }
        for (int i = selector.diverseCount(); i < Math.min(REVERSE_EDGES, selector.selectedCount()); i++) {
            added |= writer.addWithoutPruning(selector.selected(i), node);
        }
        return added;
    }

    /** Writes a node's code and sets its vector as the query for the next search. */
    @HotPath
    private void writeCode(int node) {
        setQuery(node);
        nodes.writeCode(node, scorer.vector(), scorer.space().distanceOffset(node));
    }

    @HotPath
    private void setQuery(int node) {
        scorer.space().copy(node, scorer.vector());
        scorer.prepare(graph.transform());
    }

    /**
     * Reinserts an unreachable node: rebuilds its neighbor list and adds an edge to it from a reachable node. If no
     * edge can be added, makes it an entry point.
     *
     * @param sequence sequence number at which deletions are evaluated
     */
    void reinsert(int node, long sequence) {
        // The code is missing if the row was skipped as deleted but is live in the recovered state.
        writeCode(node);
        selectNeighbors(node, sequence);
        if (!addReverseEdges(node) && !writer.ensureIncomingEdge(node, selector)) {
            graph.entries().replace(node % graph.entries().count(), node);
        }
        writer.replace(node, selector, sequence);
    }

    /**
     * Selects neighbors for the prepared node among the nearest live nodes, falling back to deleted nodes if there
     * are none.
     */
    @HotPath
    private void selectNeighbors(int node, long sequence) {
        search.configure(efConstruction, MAX_DEGREE, MAX_COPIES, WorkMeter.UNLIMITED);
        search.run(graph.claimed());
        int resultCount = Math.min(MAX_CANDIDATES, search.beam().count());
        selector.reset(node);
        addSearchResults(resultCount, node, sequence);
        if (selector.count() == 0) {
            addSearchResults(resultCount, node, 0);
        }
        selector.select();
        selector.fillWithPruned();
    }

    @HotPath
    private void addSearchResults(int resultCount, int node, long sequence) {
        for (int i = 0; i < resultCount; i++) {
            int other = search.beam().node(i);
            if (other != node && rows.isLiveAt(other, sequence)) {
                selector.add(other);
            }
        }
    }

    /**
     * Replaces a live node's deleted neighbors with the best of their own neighbors (FreshDiskANN, Singh et al. 2021,
     * Algorithm 4).
     *
     * @param sequence sequence number at which deletions are evaluated
     * @return whether the node had deleted neighbors
     */
    @HotPath
    boolean repair(int node, long sequence) {
        MemorySegment[] mappings = nodes.mappingsAcquire();
        MemorySegment memory = mappings[nodes.fileIndex(node)];
        long links = nodes.linksOffset(node);
        boolean evictableDeleted = false;
        boolean diverseDeleted = false;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = nodes.neighbor(memory, links, slot);
            if (neighbor >= 0 && !rows.isLiveAt(neighbor, sequence)) {
                boolean evictable = NodeFiles.isEvictable(memory, links, slot);
                evictableDeleted |= evictable;
                diverseDeleted |= !evictable;
            }
        }
        if (diverseDeleted) {
            reselectNeighbors(node, mappings, sequence);
        } else if (evictableDeleted) {
            // Later insertions will fill the freed slots.
            writer.removeEdgesToDeleted(node, sequence);
        }
        return evictableDeleted || diverseDeleted;
    }

    /** Rebuilds a list from the node's live neighbors and the neighbors of its deleted neighbors. */
    @HotPath
    private void reselectNeighbors(int node, MemorySegment[] mappings, long sequence) {
        MemorySegment memory = mappings[nodes.fileIndex(node)];
        long links = nodes.linksOffset(node);
        selector.reset(node);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = nodes.neighbor(memory, links, slot);
            if (neighbor >= 0 && rows.isLiveAt(neighbor, sequence)) {
                addIfAbsent(node, neighbor);
            } else if (neighbor >= 0 && !NodeFiles.isEvictable(memory, links, slot)) {
                addNeighborsOf(neighbor, node, mappings[nodes.fileIndex(neighbor)], sequence);
            }
        }
        selector.select();
        selector.fillWithPruned();
        if (selector.selectedCount() == 0) {
            setQuery(node);
            selectNeighbors(node, sequence);
        }
        writer.replace(node, selector, sequence);
    }

    @HotPath
    private void addNeighborsOf(int deletedNode, int node, MemorySegment memory, long sequence) {
        long links = nodes.linksOffset(deletedNode);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int next = nodes.neighbor(memory, links, slot);
            if (next >= 0 && rows.isLiveAt(next, sequence)) {
                addIfAbsent(node, next);
            }
        }
    }

    @HotPath
    private void addIfAbsent(int node, int other) {
        if (other != node && !selector.contains(other)) {
            selector.add(other);
        }
    }

    /**
     * Clears a deleted node's list and reconnects any live neighbor that loses its last incoming edge.
     *
     * @param sequence sequence number at which deletions are evaluated
     */
    @HotPath
    void remove(int node, long sequence) {
        MemorySegment memory = nodes.mappingsAcquire()[nodes.fileIndex(node)];
        long links = nodes.linksOffset(node);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = nodes.neighbor(memory, links, slot);
            if (neighbor >= 0) {
                NodeFiles.setNeighborRelease(memory, links, slot, -1);
                nodes.removeInEdge(neighbor);
                if (nodes.inDegree(neighbor) == 0 && rows.isLiveAt(neighbor, sequence)) {
                    setQuery(neighbor);
                    selectNeighbors(neighbor, sequence);
                    writer.ensureIncomingEdge(neighbor, selector);
                }
            }
        }
    }

    @Override
    public void close() {
        graph.unregister(this);
        scorer.close();
    }
}
