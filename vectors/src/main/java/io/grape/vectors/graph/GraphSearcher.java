package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/** Reusable searcher for one graph. Not thread-safe; the caller must hold a reader pin while searching. */
public final class GraphSearcher implements AutoCloseable {
    private final VectorGraph graph;
    private final BeamSearch search;
    private int indexed;
    private UnreachableNodes unreachable = UnreachableNodes.NONE;

    public GraphSearcher(VectorGraph graph) {
        this.graph = graph;
        this.search = new BeamSearch(graph.nodes(), graph.usesInnerProduct());
    }

    /**
     * Returns the query buffer. Write the query to its first {@code dimension} elements and zero the rest before
     * calling {@link #prepare}.
     */
    public float[] vector() {
        return search.vector();
    }

    /**
     * Captures the graph state for the next search. Returns the number of rows covered, which is 0 for an empty
     * graph.
     */
    @HotPath
    public int begin() {
        unreachable = graph.unreachableAcquire();
        indexed = graph.indexedAcquire();
        return indexed;
    }

    /** Returns the number of nodes in the graph, including deleted nodes not yet removed. */
    @HotPath
    public long nodeCount() {
        return graph.nodeCount();
    }

    /**
     * Returns the indexed rows that the next search may miss. The caller must score them directly and ignore them in
     * the graph results.
     */
    @HotPath
    public UnreachableNodes unreachable() {
        return unreachable;
    }

    /** Sets the query from {@link #vector}, overwriting that buffer. Call after {@link #begin}. */
    @HotPath
    public void prepare() {
        if (indexed > 0) {
            search.prepare(graph.transform());
        }
    }

    /**
     * Finds the approximate nearest neighbors of the query.
     *
     * <p>Terminates early if distances grow faster with rank than is average for this graph; see
     * {@link DistanceGrowth}.
     *
     * @param ef size of the candidate list; larger values trade speed for recall
     * @param k number of results needed; pass {@code ef} to disable early termination
     * @return the number of results, which are read with {@link #row}
     */
    @HotPath
    public int search(int ef, int k) {
        if (indexed == 0) {
            return 0;
        }
        search.configureEarlyTermination(DistanceGrowth.anchorRank(k), ef, graph.growth());
        return search.run(graph.entries(), indexed, ef, BeamSearch.NO_EXCLUSION);
    }

    /**
     * Filters rows in place, retaining those whose quantized estimate may be within the squared distance
     * {@code threshold}. Call after {@link #prepare}.
     *
     * @param rows rows that are indexed or were encoded by {@link EagerCodeWriter}
     * @return the number of rows retained
     */
    @HotPath
    public int retainWithin(int[] rows, int count, float threshold) {
        return search.retainWithin(rows, count, threshold);
    }

    /** Returns whether the last search stopped before expanding all candidates. */
    @HotPath
    public boolean terminatedEarly() {
        return indexed > 0 && search.terminatedEarly();
    }

    /** Returns the row of result {@code i}. Results are ordered by estimated distance, nearest first. */
    @HotPath
    public int row(int i) {
        return search.node(i);
    }

    /**
     * Returns the estimated squared distance of result {@code i}, or the negated inner product if rows are inverted.
     */
    @HotPath
    public float estimate(int i) {
        return search.estimate(i);
    }

    @Override
    public void close() {
        search.close();
    }
}
