package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;

/**
 * Links new nodes into the graph, one after another, while readers search and other linkers do the same.
 *
 * <p>A node's code and list are complete before the first edge leads to it. Owned by one thread, which is pinned.
 */
public final class Linker implements AutoCloseable {
    /** What {@link VectorGraph} sees of a linker that is not at work. */
    static final int IDLE = Integer.MAX_VALUE;

    private static final int DEGREE = NodeLayout.DEGREE;
    private static final int ROWS_AHEAD = 16;

    /** Of the nodes that a search finds, how many are compared exactly with a new one: hardly any edge leads to those behind. */
    private static final int CANDIDATES = 96;

    /** Of a new node's neighbours, how many are offered an edge back: all that are diverse, and the nearest of the others. */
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
    /** What the last row showed of {@link DistanceGrowth}. */
    private double growth;

    /** The node being linked; under the graph's lock. */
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
     * Links the next row as of the operation that appended it.
     *
     * @return whether there was one
     * @throws io.grape.vectors.model.VectorsException BUDGET_EXCEEDED, DISK_FULL; nothing changed then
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

    /** Writes a node's code again, which depends on nothing but its row. */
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

    /** Offers a node to the lists of those that were chosen for its own; returns whether any took it. */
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

    /** Writes a node's code, and has the next search look for its vector. */
    @HotPath
    private void writeCode(int node) {
        rows.copy(node, dimension, search.vector());
        search.prepare(graph.space());
        nodes.writeCode(node, search.vector());
    }

    /**
     * Links a node that is lost: gives it a list, beside what is left of its old one, and has another lead to it that searches meet.
     *
     * @param sequence nodes that died up to it are dead
     */
    void mend(int node, long sequence) {
        // It may have none: it was dead when its turn came, and lives in the state that was opened.
        writeCode(node);
        findEdges(node, sequence);
        if (!offerBack(node) && !writer.force(node, edges)) {
            graph.entries().replace(node % graph.entries().count(), node);
        }
        writer.replace(node, edges, sequence);
    }

    /** Chooses edges for the prepared node among the nearest live ones; dead ones serve if there are no others. */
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
     * Takes the edges to dead nodes out of a live node's list and puts the best of what they led to in their place
     * (FreshDiskANN, Singh et al. 2021, Algorithm 4).
     *
     * @param sequence nodes that died up to it are dead
     * @return whether there were any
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
            // New nodes will take their places.
            writer.dropDead(node, sequence);
        }
        return spareOnes || others;
    }

    /** Chooses a list among the live neighbours, and those of dead ones. */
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
     * Takes a dead node out: empties its list, and gives those that only it led to another edge.
     *
     * @param sequence nodes that died up to it need none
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

    /** What was read ahead, so that reading it is not left out. */
    long ahead() {
        return ahead + writer.ahead();
    }

    @Override
    public void close() {
        graph.leave(this);
        search.close();
    }
}
