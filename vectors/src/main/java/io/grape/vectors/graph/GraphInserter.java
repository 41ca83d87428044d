package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.search.WorkMeter;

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

    /** A node that a removal leaves with at most this many incoming edges gets another. */
    private static final int LOW_IN_DEGREE = 8;

    /** An outlier is inserted again whenever the number of rows has grown by this factor. */
    private static final int REFRESH_GROWTH = 3;

    /** A node is an outlier if fewer than this many of its neighbors are in the newer half of the graph. */
    private static final int MIN_NEWER_NEIGHBORS = 4;

    /** This many of a replaced node's nearest neighbors keep their edges to it, for searches of earlier snapshots. */
    private static final int KEPT_EDGES = 3;

    private static final int RANDOM_CANDIDATES = 16;

    /** Allows for the rows that are deleted or have no vector. */
    private static final int MAX_RANDOM_DRAWS = 64;

    /** Number of candidates for the neighbors of a node that has hints. */
    private static final int HINTED_CANDIDATES = 80;

    /** One node in this many ignores its hints, because only a whole search gives a {@link DistanceGrowth} sample. */
    private static final int SAMPLE_INTERVAL = 127;

    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final NodeScorer scorer;
    private final BeamSearch search;
    private final NeighborSelector selector;
    private final EdgeWriter writer;
    private final ListRepair repair;
    private final int[] batch = new int[Consolidation.NODES_PER_STEP];
    private final int[] hints = new int[Batch.HINTS];
    private final int efConstruction;

    /** The sample that stands in for those of nodes with hints. */
    private double batchGrowthSample = DistanceGrowth.NO_SAMPLE;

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
        Consolidation consolidation = graph.consolidation();
        this.repair = new ListRepair(
                nodes,
                node -> rows.isLiveAt(node, consolidation.sequence()) ? node : -1,
                new NodeDistances(nodes, rows));
        this.efConstruction = graph.config().efConstruction();
    }

    /**
     * Inserts the next row, as of the sequence number given by {@link VectorGraph#insertSequence}, or runs a step of the {@link Batch} that must precede it.
     *
     * @return whether there was such work
     * @throws io.grape.vectors.model.VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, leaving the
     *     graph unchanged
     */
    public boolean insertNext() {
        int node = graph.claim(this);
        if (node < 0) {
            Batch pending = graph.batch();
            return pending != null && pending.step();
        }
        long sequence = graph.insertSequence(node);
        boolean live = rows.isLiveAt(node, sequence);
        growthSample = DistanceGrowth.NO_SAMPLE;
        try {
            if (live && !takeOver(node, sequence)) {
                insert(node, sequence);
            }
            for (int older = node; older > 0 && older % REFRESH_GROWTH == 0; older /= REFRESH_GROWTH) {
                refreshIfOutlier(older / REFRESH_GROWTH, node, sequence);
            }
        } finally {
            graph.complete(this, live, growthSample);
        }
        if (graph.entries().isGroupingDue()) {
            graph.entries().regroup(nodes, rows);
        }
        return true;
    }

    /**
     * Runs one step of the removal of deleted nodes, which repairs or removes at most 16 nodes.
     *
     * @return whether a step was due
     * @throws io.grape.vectors.model.VectorsException with {@code DISK_FULL}, leaving the graph unchanged
     */
    public boolean consolidate() {
        return graph.consolidation().step(this, batch);
    }

    /** Recomputes a node's code from its row, which becomes the query. */
    void reencode(int node) {
        if (rows.hasVector(node)) {
            setQuery(node);
            writeCode(node);
        }
    }

    @HotPath
    private void insert(int node, long sequence) {
        graph.counters().increment(GraphCounter.INSERTIONS);
        setQuery(node);
        if (!nodes.hasCodeAcquire(node)) {
            writeCode(node);
        }
        if (node % SAMPLE_INTERVAL != 0 && selectNeighborsByHints(node, sequence)) {
            graph.counters().increment(GraphCounter.HINTED_INSERTIONS);
            growthSample = batchGrowthSample;
        } else {
            selectNeighbors(node, sequence, efConstruction);
            growthSample = DistanceGrowth.sample(search.beam());
            batchGrowthSample = node % SAMPLE_INTERVAL == 0 ? growthSample : batchGrowthSample;
        }
        writer.writeNew(node, selector);
        writer.anchor(node, selector);
        addReverseEdges(node);
        if (nodes.inDegree(node) == 0) {
            writer.ensureIncomingEdge(node, selector);
        }
    }

    /**
     * Gives a node the place of its {@linkplain RowVectors#predecessor predecessor} without a search, unless there is none
     * in the graph. Edges to the predecessor from nodes other than its neighbors are unknown, so it gets an edge to
     * this node until a consolidation moves them.
     */
    @HotPath
    private boolean takeOver(int node, long sequence) {
        int old = rows.predecessor(node);
        long removedSequence = graph.consolidation().sequence();
        if (old < 0
                || old >= graph.indexedAcquire()
                || !rows.isLiveAt(old, removedSequence)
                || !nodes.hasNeighbors(old)) {
            return false;
        }
        if (!nodes.hasCodeAcquire(node)) {
            reencode(node);
        }
        writer.succeed(old, node);
        followSuccessors(node, sequence);
        repair(node, removedSequence);
        long links = nodes.linksAddress(node);
        for (int slot = KEPT_EDGES; slot < MAX_DEGREE; slot++) {
            int neighbor = nodes.neighbor(links, slot);
            if (neighbor >= 0) {
                writer.move(neighbor, old, node);
            }
        }
        // After a crash, the predecessor itself may be unreachable.
        if (nodes.inDegree(node) <= 1) {
            reinsert(node, sequence);
        }
        return true;
    }

    /** Moves a node's edges from the nodes that are deleted as of a sequence number to those that took their place. */
    @HotPath
    private void followSuccessors(int node, long sequence) {
        long links = nodes.linksAddress(node);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = nodes.neighbor(links, slot);
            while (neighbor >= 0 && !rows.isLiveAt(neighbor, sequence)) {
                int successor = writer.possibleSuccessor(neighbor);
                if (successor <= neighbor || successor == node || rows.predecessor(successor) != neighbor) {
                    break;
                }
                writer.move(node, neighbor, successor);
                neighbor = successor;
            }
        }
    }

    /** Newer nodes come between an outlier and its anchor, but do not link to it, so searches would stop short of it. */
    private void refreshIfOutlier(int node, int newest, long sequence) {
        if (node >= graph.indexedAcquire() || !rows.isLiveAt(node, sequence) || hasNewerNeighbors(node, newest)) {
            return;
        }
        // Nothing has come between them if the newer rows are all elsewhere.
        long links = nodes.linksAddress(node);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = nodes.neighbor(links, slot);
            if (neighbor >= 0 && hasNewerNeighbors(neighbor, newest)) {
                graph.counters().increment(GraphCounter.REFRESHES);
                setQuery(node);
                // The neighbors of an outlier are hubs, which a narrow search finds.
                relink(node, sequence, Math.max(MAX_DEGREE, efConstruction / 3));
                return;
            }
        }
    }

    private boolean hasNewerNeighbors(int node, int newest) {
        return nodes.countNeighbors(node, newest / 2, newest) >= MIN_NEWER_NEIGHBORS;
    }

    /** Chooses another anchor among a node's neighbors, unless its first neighbor has an edge back to it. */
    void ensureAnchor(int node) {
        int anchor = nodes.anchorOf(node);
        if (anchor < 0 || nodes.countNeighbors(anchor, node, node) > 0) {
            return;
        }
        long links = nodes.linksAddress(node);
        selector.reset(node);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = nodes.neighbor(links, slot);
            if (neighbor >= 0 && !selector.contains(neighbor)) {
                selector.add(neighbor);
            }
        }
        selector.select();
        writer.anchor(node, selector);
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

    /** Writes the code of the node that is the query. */
    @HotPath
    private void writeCode(int node) {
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
        graph.counters().increment(GraphCounter.INSERTIONS);
        // The code is missing if the row was skipped as deleted but is live in the recovered state.
        reencode(node);
        relink(node, sequence, efConstruction);
    }

    private void relink(int node, long sequence, int ef) {
        selectNeighbors(node, sequence, ef);
        if (!addReverseEdges(node) && !writer.ensureIncomingEdge(node, selector)) {
            graph.entries().replace(node % graph.entries().count(), node);
        }
        writer.replace(node, selector, sequence);
        writer.anchor(node, selector);
    }

    /**
     * Selects neighbors for the prepared node among the nearest live nodes. Where most nodes are deleted, it also uses
     * those, which keep the node connected until a later consolidation repairs its list.
     */
    @HotPath
    private void selectNeighbors(int node, long sequence, int ef) {
        search.configure(ef, MAX_DEGREE, MAX_COPIES, WorkMeter.UNLIMITED);
        search.ignoreDeleted(graph.consolidation().sequence());
        search.run(graph.claimed());
        if (search.beam().count() == 0) {
            search.ignoreDeleted(0);
            search.run(graph.claimed());
        }
        selectFromResults(node, sequence);
    }

    /** Like {@link #selectNeighbors}, but returns false unless a batch has hints for the node, and they suffice. */
    @HotPath
    private boolean selectNeighborsByHints(int node, long sequence) {
        Batch current = graph.batch();
        if (current == null || !current.needsHints(node)) {
            return false;
        }
        current.copyHints(node, hints);
        search.configure(Math.min(efConstruction, HINTED_CANDIDATES), MAX_DEGREE, MAX_COPIES, WorkMeter.UNLIMITED);
        search.ignoreDeleted(graph.consolidation().sequence());
        if (!search.refine(graph.claimed(), hints, current.searchDepth())) {
            return false;
        }
        selectFromResults(node, sequence);
        return true;
    }

    @HotPath
    private void selectFromResults(int node, long sequence) {
        int resultCount = Math.min(MAX_CANDIDATES, search.beam().count());
        selector.reset(node);
        addSearchResults(resultCount, node, sequence, true);
        if (selector.count() * MAX_CANDIDATES < resultCount * MAX_DEGREE) {
            addSearchResults(resultCount, node, sequence, false);
        }
        if (graph.consolidation().sequence() > 0) {
            addRandomCandidates(node, sequence);
        }
        selector.select();
        selector.fillWithPruned();
    }

    /**
     * A graph gets its long edges while it is small, and loses them with its first nodes. Random candidates renew them:
     * one passes the diversity check only if no neighbor leads towards it, as at the border of a cluster.
     */
    @HotPath
    private void addRandomCandidates(int node, long sequence) {
        int limit = selector.count() + RANDOM_CANDIDATES;
        for (int draw = 0; draw < MAX_RANDOM_DRAWS && selector.count() < limit; draw++) {
            int other = Math.floorMod(EntryPoints.mix((long) node * MAX_RANDOM_DRAWS + draw), graph.indexedAcquire());
            if (other != node
                    && rows.isLiveAt(other, sequence)
                    && nodes.hasNeighbors(other)
                    && !selector.contains(other)) {
                selector.add(other);
            }
        }
    }

    @HotPath
    private void addSearchResults(int resultCount, int node, long sequence, boolean live) {
        for (int i = 0; i < resultCount; i++) {
            int other = search.beam().node(i);
            if (other != node && rows.isLiveAt(other, sequence) == live && (live || rows.hasVector(other))) {
                selector.add(other);
            }
        }
    }

    /**
     * Replaces a node's edges to the nodes that the current consolidation removes.
     *
     * @param sequence sequence number at which deletions are evaluated
     */
    void repair(int node, long sequence) {
        followSuccessors(node, sequence);
        repair.compute(node, node);
        if (repair.lostSlots() != 0) {
            writer.redirect(node, repair);
        }
        if ((repair.lostSlots() & 1) != 0) {
            ensureAnchor(node);
        }
        for (int remaining = repair.lostSlots(); remaining != 0; remaining &= remaining - 1) {
            int slot = Integer.numberOfTrailingZeros(remaining);
            if (repair.after(slot) >= 0 && !repair.isEvictable(slot)) {
                writer.addWithoutPruning(repair.after(slot), node);
            }
        }
        if (repair.needsReinsertion()) {
            reinsert(node, sequence);
        }
    }

    /**
     * Clears a deleted node's list and reconnects the live neighbors that are left with few incoming edges.
     *
     * @param sequence sequence number at which deletions are evaluated
     */
    @HotPath
    void remove(int node, long sequence) {
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = writer.clear(node, slot);
            if (neighbor >= 0 && nodes.inDegree(neighbor) <= LOW_IN_DEGREE && rows.isLiveAt(neighbor, sequence)) {
                addIncomingEdge(neighbor, sequence);
            }
        }
    }

    /** Adds an edge from a neighbor that has room for it. Searches for other nodes only if this one has no such edge. */
    @HotPath
    void addIncomingEdge(int node, long sequence) {
        long links = nodes.linksAddress(node);
        int inDegree = nodes.inDegree(node);
        for (int slot = 0; slot < MAX_DEGREE && nodes.inDegree(node) <= inDegree; slot++) {
            int neighbor = nodes.neighbor(links, slot);
            if (neighbor >= 0 && rows.isLiveAt(neighbor, sequence)) {
                writer.addWithoutPruning(neighbor, node);
            }
        }
        if (nodes.inDegree(node) == 0) {
            graph.counters().increment(GraphCounter.INSERTIONS);
            setQuery(node);
            selectNeighbors(node, sequence, efConstruction);
            writer.ensureIncomingEdge(node, selector);
        }
    }

    @Override
    public void close() {
        graph.unregister(this);
        scorer.close();
    }
}
