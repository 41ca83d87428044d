package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;

/**
 * Inserts nodes into the graph, concurrently with searches and other inserters.
 *
 * <p>A node's code and neighbor list are fully written before any edge points to it. Each instance is confined to one
 * thread, which must hold a reader pin.
 */
public final class Linker implements AutoCloseable {
    /** Value of {@link #current} when no insertion is in progress. */
    static final int IDLE = Integer.MAX_VALUE;

    private static final int DEGREE = NodeLayout.DEGREE;
    private static final int ROWS_AHEAD = 16;

    /** Maximum number of search results rescored at full precision. Later results are rarely selected as neighbors. */
    private static final int CANDIDATES = 96;

    /**
     * Number of a new node's neighbors that are offered a reverse edge. Diverse neighbors are offered one even beyond
     * this number.
     */
    private static final int EDGES_BACK = 20;

    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final BeamSearch search;
    private final EdgeSelection edges;
    private final EdgeWriter writer;
    private final int dimension;
    private final int beam;
    private long ahead;
    /** The {@link DistanceGrowth} sample from the last insertion. */
    private double growth;

    /** The node being inserted. Guarded by the graph's lock. */
    int current = IDLE;

    Linker(VectorGraph graph, NodeFiles nodes, NodeLocks locks, RowVectors rows) {
        this.graph = graph;
        this.nodes = nodes;
        this.rows = rows;
        this.search = new BeamSearch(nodes, false);
        this.edges = new EdgeSelection(rows);
        this.writer = new EdgeWriter(nodes, locks, rows);
        this.dimension = graph.config().dimension();
        this.beam = graph.config().buildBeam();
    }

    /**
     * Inserts the next row, as of the sequence number given by {@link VectorGraph#linksAsOf}.
     *
     * @return whether a row was available
     * @throws io.grape.vectors.model.VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, leaving the
     *     graph unchanged
     */
    public boolean linkNext() {
        int node = graph.claim(this);
        if (node < 0) {
            return false;
        }
        long asOf = graph.linksAsOf(node);
        boolean live = rows.isLiveAt(node, asOf);
        growth = DistanceGrowth.NO_SAMPLE;
        try {
            if (live) {
                link(node, asOf);
            }
        } finally {
            graph.complete(this, live, growth);
        }
        if (graph.entries().isGroupingDue()) {
            graph.entries().group(rows);
        }
        return true;
    }

    /** Recomputes a node's code from its row. */
    void recode(int node) {
        rows.copy(node, dimension, search.vector());
        graph.space().enter(search.vector());
        nodes.writeCode(node, search.vector());
    }

    @HotPath
    private void link(int node, long asOf) {
        writeCode(node);
        findEdges(node, asOf);
        growth = DistanceGrowth.sample(search, search.found());
        writer.writeNew(node, edges);
        offerBack(node);
        if (nodes.inDegree(node) == 0) {
            writer.force(node, edges);
        }
    }

    /** Tries to add an edge from the selected neighbors back to the node. Returns whether any was added. */
    @HotPath
    private boolean offerBack(int node) {
        boolean taken = false;
        for (int i = 0; i < edges.diverseCount(); i++) {
            taken |= writer.add(edges.chosen(i), node, false);
        }
        for (int i = edges.diverseCount(); i < Math.min(EDGES_BACK, edges.chosenCount()); i++) {
            taken |= writer.addIfRoom(edges.chosen(i), node);
        }
        return taken;
    }

    /** Writes a node's code and sets its vector as the query for the next search. */
    @HotPath
    private void writeCode(int node) {
        rows.copy(node, dimension, search.vector());
        search.prepare(graph.space());
        nodes.writeCode(node, search.vector());
    }

    /**
     * Reinserts an unreachable node: rebuilds its neighbor list and adds an edge to it from a reachable node. If no
     * edge can be added, makes it an entry point.
     *
     * @param sequence sequence number at which deletions are evaluated
     */
    void mend(int node, long sequence) {
        // The code is missing if the row was skipped as deleted but is live in the recovered state.
        writeCode(node);
        findEdges(node, sequence);
        if (!offerBack(node) && !writer.force(node, edges)) {
            graph.entries().replace(node % graph.entries().count(), node);
        }
        writer.replace(node, edges, sequence);
    }

    /**
     * Selects neighbors for the prepared node among the nearest live nodes, falling back to deleted nodes if there
     * are none.
     */
    @HotPath
    private void findEdges(int node, long sequence) {
        search.lookUpTo(DEGREE, beam, graph.growth());
        int found = Math.min(CANDIDATES, search.run(graph.entries(), graph.claimed(), beam, BeamSearch.ALL));
        edges.begin(node);
        addFound(found, node, sequence);
        if (edges.count() == 0) {
            addFound(found, node, 0);
        }
        edges.select();
        edges.fill();
    }

    @HotPath
    private void addFound(int found, int node, long sequence) {
        for (int first = 0; first < found; first += ROWS_AHEAD) {
            int end = Math.min(found, first + ROWS_AHEAD);
            long read = 0;
            for (int i = first; i < end; i++) {
                read += rows.touch(search.node(i));
            }
            ahead = read;
            for (int i = first; i < end; i++) {
                int other = search.node(i);
                if (other != node && rows.isLiveAt(other, sequence)) {
                    edges.add(other);
                }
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
        MemorySegment[] memories = nodes.memoriesAcquire();
        MemorySegment memory = memories[nodes.file(node)];
        long links = nodes.linksOffset(node);
        boolean spareOnes = false;
        boolean others = false;
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = NodeFiles.neighbour(memory, links, slot);
            if (neighbour >= 0 && !rows.isLiveAt(neighbour, sequence)) {
                boolean spare = NodeFiles.isSpare(memory, links, slot);
                spareOnes |= spare;
                others |= !spare;
            }
        }
        if (others) {
            chooseAnew(node, memories, sequence);
        } else if (spareOnes) {
            // Later insertions will fill the freed slots.
            writer.dropDead(node, sequence);
        }
        return spareOnes || others;
    }

    /** Rebuilds a list from the node's live neighbors and the neighbors of its deleted neighbors. */
    @HotPath
    private void chooseAnew(int node, MemorySegment[] memories, long sequence) {
        MemorySegment memory = memories[nodes.file(node)];
        long links = nodes.linksOffset(node);
        edges.begin(node);
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = NodeFiles.neighbour(memory, links, slot);
            if (neighbour >= 0 && rows.isLiveAt(neighbour, sequence)) {
                addOnce(node, neighbour);
            } else if (neighbour >= 0 && !NodeFiles.isSpare(memory, links, slot)) {
                addThrough(neighbour, node, memories[nodes.file(neighbour)], sequence);
            }
        }
        edges.select();
        edges.fill();
        if (edges.chosenCount() == 0) {
            rows.copy(node, dimension, search.vector());
            search.prepare(graph.space());
            findEdges(node, sequence);
        }
        writer.replace(node, edges, sequence);
    }

    @HotPath
    private void addThrough(int dead, int node, MemorySegment memory, long sequence) {
        long links = nodes.linksOffset(dead);
        for (int slot = 0; slot < DEGREE; slot++) {
            int next = NodeFiles.neighbour(memory, links, slot);
            if (next >= 0 && rows.isLiveAt(next, sequence)) {
                addOnce(node, next);
            }
        }
    }

    @HotPath
    private void addOnce(int node, int other) {
        if (other != node && !edges.contains(other)) {
            edges.add(other);
        }
    }

    /**
     * Clears a deleted node's list and reconnects any live neighbor that loses its last incoming edge.
     *
     * @param sequence sequence number at which deletions are evaluated
     */
    @HotPath
    void retire(int node, long sequence) {
        MemorySegment memory = nodes.memoriesAcquire()[nodes.file(node)];
        long links = nodes.linksOffset(node);
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = NodeFiles.neighbour(memory, links, slot);
            if (neighbour >= 0) {
                NodeFiles.neighbourRelease(memory, links, slot, -1);
                nodes.removeInEdge(neighbour);
                if (nodes.inDegree(neighbour) == 0 && rows.isLiveAt(neighbour, sequence)) {
                    rows.copy(neighbour, dimension, search.vector());
                    search.prepare(graph.space());
                    findEdges(neighbour, sequence);
                    writer.force(neighbour, edges);
                }
            }
        }
    }

    /** Exposes the prefetched data so that the JIT cannot eliminate the loads. */
    long ahead() {
        return ahead + writer.ahead();
    }

    @Override
    public void close() {
        graph.leave(this);
        search.close();
    }
}
