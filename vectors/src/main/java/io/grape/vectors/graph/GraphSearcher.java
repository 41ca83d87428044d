package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/** A reusable search of one graph; owned by one thread, which must be pinned while it searches. */
public final class GraphSearcher implements AutoCloseable {
    private final VectorGraph graph;
    private final BeamSearch search;
    private int indexed;
    private LostNodes lost = LostNodes.NONE;

    public GraphSearcher(VectorGraph graph) {
        this.graph = graph;
        this.search = new BeamSearch(graph.nodes(), graph.isOfProducts());
    }

    /** Where the query goes: {@code dimension} components; the rest must be zero when {@link #search} is called. */
    public float[] vector() {
        return search.vector();
    }

    /** Fixes what the next search covers: rows below the returned number, 0 while the graph is empty. */
    @HotPath
    public int begin() {
        lost = graph.lostAcquire();
        indexed = graph.indexedAcquire();
        return indexed;
    }

    /** Nodes that the graph has, dead ones included. */
    @HotPath
    public long nodeCount() {
        return graph.nodeCount();
    }

    /** Rows among those that the next search may not find, to be compared one by one; what is found of them does not count. */
    @HotPath
    public LostNodes lost() {
        return lost;
    }

    /** Fixes the query, which it takes out of {@link #vector} and spoils there. After {@link #begin}. */
    @HotPath
    public void prepare() {
        if (indexed > 0) {
            search.prepare(graph.space());
        }
    }

    /**
     * Finds nodes near the query.
     *
     * <p>Ends early where distances grow faster with the rank than they do on average in this graph; see {@link DistanceGrowth}.
     *
     * @param beam nodes to keep: more is slower and finds more
     * @param nearest nodes that are needed; the beam to end only when all of it is expanded
     * @return number of nodes found; their rows are read by index
     */
    @HotPath
    public int search(int beam, int nearest) {
        if (indexed == 0) {
            return 0;
        }
        search.lookUpTo(DistanceGrowth.anchor(nearest), beam, graph.growth());
        return search.run(graph.entries(), indexed, beam, BeamSearch.ALL);
    }

    /**
     * Moves those of some rows to the front that may be within a squared distance of the query, by their codes. After {@link #prepare}.
     *
     * @param rows linked, or with {@link EarlyCodes}
     * @return how many
     */
    @HotPath
    public int keepNear(int[] rows, int count, float threshold) {
        return search.keepNear(rows, count, threshold);
    }

    /** Whether the last search ended before all of its beam was expanded. */
    @HotPath
    public boolean endedEarly() {
        return indexed > 0 && search.endedEarly();
    }

    /** Row {@code i} of those found, nearest first by estimated distance. */
    @HotPath
    public int row(int i) {
        return search.node(i);
    }

    /** Its estimated squared distance; of inverted rows its product with the query, negated. */
    @HotPath
    public float estimate(int i) {
        return search.estimate(i);
    }

    @Override
    public void close() {
        search.close();
    }
}
