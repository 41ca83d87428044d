package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.WorkMeter;
import java.util.Arrays;
import java.util.BitSet;

/** Reusable searcher for one graph. Not thread-safe; the caller must hold a reader pin while searching. */
public final class GraphSearcher implements AutoCloseable {
    /**
     * Pruning margin for rows that may tie with the last result. They lie exactly on the threshold, and copies share one
     * estimate, so a margin that occasionally loses a row would lose all of them.
     */
    private static final float TIE_STANDARD_ERRORS = 5;

    /** Maximum number of neighbors of a node. */
    public static final int MAX_NEIGHBORS = NodeLayout.MAX_DEGREE;

    /** The distance that corresponds to a cosine of 0. */
    private static final float ORTHOGONAL_DISTANCE = 2;

    private final VectorGraph graph;
    private final BeamSearch search;
    private final NodeScorer scorer;
    private final BoundedScorer bounded;
    private final int[] batch = new int[NodeLayout.MAX_DEGREE];
    private final float[] estimates = new float[NodeLayout.MAX_DEGREE + 1];
    private int indexed;
    private float standardErrors;
    private UnreachableNodes unreachable = UnreachableNodes.NONE;

    public GraphSearcher(VectorGraph graph) {
        this.graph = graph;
        this.scorer = new NodeScorer(graph.nodes(), graph.rows(), graph.rows().metric() == Metric.DOT);
        this.search = new BeamSearch(graph, scorer);
        this.bounded = new BoundedScorer(graph, scorer.codes());
    }

    /**
     * Captures the graph state for the next search. Returns the number of rows covered, which is 0 for an empty
     * graph.
     */
    @HotPath
    public int begin() {
        // A remap publishes these in the opposite order.
        indexed = graph.indexedAcquire();
        unreachable = graph.unreachableAcquire();
        return indexed;
    }

    /**
     * Returns the number of nodes among the rows that {@link #begin} reported, including deleted nodes not yet removed.
     * During insertions, it is a lower bound.
     */
    @HotPath
    public long nodeCount() {
        // An inserter claims a row before counting it, so the count must be read first.
        long allNodes = graph.nodeCount();
        return Math.max(0, allNodes - (graph.claimed() - indexed));
    }

    /**
     * Returns the indexed rows that the next search may miss. The caller must score them directly and ignore them in
     * the graph results.
     */
    @HotPath
    public UnreachableNodes unreachable() {
        return unreachable;
    }

    /** Sets the query. Requires that {@link #begin} reported at least one row. */
    @HotPath
    public void prepare(float[] query) {
        float[] vector = scorer.vector();
        int dimension = graph.config().dimension();
        System.arraycopy(query, 0, vector, 0, dimension);
        Arrays.fill(vector, dimension, vector.length, 0);
        scorer.prepare(graph.transform());
        standardErrors = QuantizedScorer.SAFE_STANDARD_ERRORS;
    }

    /** Like {@link #prepare}, but also for {@link #retainPossible}. */
    @HotPath
    public void prepareBounds(float[] query) {
        prepare(query);
        bounded.prepare(query, scorer.vector());
    }

    /**
     * Filters rows in place, retaining every one whose score can reach a threshold. Unlike {@link #retainWithin}, it never errs.
     *
     * @param rows at least one, from a single block that the {@link CodeBounds} cover
     * @param threshold the worst competitive Euclidean distance, or negated dot product or cosine
     * @return the number of rows retained
     */
    @HotPath
    public int retainPossible(int[] rows, int count, float threshold) {
        return bounded.retainWithin(rows, count, threshold);
    }

    /** Sets the largest competitive distance for {@link #ruleOutBySigns}. */
    @HotPath
    public void setSignThreshold(float threshold) {
        scorer.signs().setThreshold(threshold, standardErrors);
    }

    /** Sets a bit for each row of one of the {@link SignBlocks} that is almost certainly not competitive. */
    @HotPath
    public void ruleOutBySigns(int firstRow, long[] ruledOut) {
        scorer.signs().ruleOut(graph.signs().blockAddress(firstRow), ruledOut);
        // Tested afterwards, because the block may have been discarded meanwhile.
        if (firstRow < graph.signs().from()) {
            Arrays.fill(ruledOut, 0);
        }
    }

    /** Makes {@link #retainWithin} and {@link #setSignThreshold} use {@link #TIE_STANDARD_ERRORS} for the rest of this query. */
    @HotPath
    public void onTie() {
        standardErrors = TIE_STANDARD_ERRORS;
    }

    /** Returns the query, rotated and centered. */
    public float[] transformedQuery() {
        return scorer.vector();
    }

    /** Returns whether the graph has {@link NeighborBlocks}, which make its searches cheaper. */
    @HotPath
    public boolean hasNeighborBlocks() {
        return graph.neighborBlocks().coveredNodes() > indexed / 2;
    }

    /** Returns whether codes can estimate this graph's metric, and are cheaper to score than vectors. */
    public boolean prefersCodes() {
        return scorer.prefersCodes();
    }

    /**
     * Finds the approximate nearest neighbors of the query. Read them with {@link #row}.
     *
     * @param ef size of the candidate list; larger values trade speed for recall
     * @param k number of results needed; pass {@code ef} to disable early termination
     */
    @HotPath
    public void search(int ef, int k, WorkMeter meter) {
        configure(ef, k, meter);
        search.run(indexed);
    }

    /**
     * Continues the last {@link #search} among the matching rows only.
     *
     * @param matches bit set that covers all indexed rows
     * @return the fraction of the results' neighbors that match
     */
    @HotPath
    public float searchMatches(int ef, int k, long[] matches, WorkMeter meter) {
        configure(ef, k, meter);
        return search.runFiltered(matches);
    }

    @HotPath
    private void configure(int ef, int k, WorkMeter meter) {
        int rank = DistanceGrowth.anchorRank(k);
        search.configure(ef, rank, rank, meter);
        search.useBlocks(graph.neighborBlocks().onSearch());
    }

    /**
     * Filters rows in place, retaining those whose quantized estimate may be within the distance {@code threshold}.
     * Call after {@link #prepare}.
     *
     * @param rows rows that are indexed or were encoded by {@link EagerCodeWriter}
     * @return the number of rows retained
     */
    @HotPath
    public int retainWithin(int[] rows, int count, float threshold) {
        int retained = 0;
        for (int first = 0; first < count; first += batch.length) {
            int length = Math.min(batch.length, count - first);
            System.arraycopy(rows, first, batch, 0, length);
            length = scorer.codes().retainWithin(batch, length, threshold, standardErrors, estimates);
            System.arraycopy(batch, 0, rows, retained, length);
            retained += length;
        }
        return retained;
    }

    /** Empties the results, so that {@link #offerByEstimate} can fill them with up to k rows. */
    public void clearResults(int k) {
        search.beam().reset(k, Integer.MAX_VALUE);
    }

    /** Adds those of up to {@link #MAX_NEIGHBORS} indexed rows to the results that are competitive. Modifies {@code rows}. */
    public void offerByEstimate(int[] rows, int count) {
        int scored = scorer.codes().score(rows, count, search.beam().threshold(), estimates);
        for (int i = 0; i < scored; i++) {
            search.beam().offer(rows[i], estimates[i]);
        }
    }

    /** Lists the neighbors of a node that are not excluded, and returns their number. */
    public int listNeighbors(int node, BitSet excluded, int[] neighbors) {
        NodeFiles nodes = graph.nodes();
        NodeFiles.readSlots(nodes.linksAddress(node), batch);
        int count = 0;
        for (int slot : batch) {
            int neighbor = NodeFiles.neighborOf(slot);
            if (neighbor >= 0 && neighbor < indexed && !excluded.get(neighbor)) {
                neighbors[count++] = neighbor;
            }
        }
        return count;
    }

    /** Loads the vectors of up to {@link #MAX_NEIGHBORS} rows, so that their cache misses overlap. */
    public void prefetch(int[] rows, int count) {
        scorer.prefetch(rows, count);
    }

    /**
     * Returns whether a dot product or cosine search found too few positive scores to rely on the graph. The best negative
     * products have small norms, but the graph links the rows with large norms. The best negative cosines are outliers in
     * unrelated directions, which few edges reach.
     */
    @HotPath
    public boolean lacksPositiveProducts() {
        if (graph.rows().metric() == Metric.COSINE) {
            // Tests the first quarter only, because the list of a small graph holds most rows, near or not.
            return count() > 0 && estimate(count() / 4) > ORTHOGONAL_DISTANCE;
        }
        return scorer.isInnerProduct() && count() > 0 && estimate(count() - 1) >= 0;
    }

    /** Returns the number of results. */
    @HotPath
    public int count() {
        return search.beam().count();
    }

    /** Returns the row of result {@code i}. Results are ordered by estimated distance, nearest first. */
    @HotPath
    public int row(int i) {
        return search.beam().node(i);
    }

    /** Returns the estimated distance of result {@code i}, or its negated inner product. */
    @HotPath
    public float estimate(int i) {
        return search.beam().distance(i);
    }

    /** Returns whether the last search computed each {@link #estimate} from the vector instead of its code. */
    @HotPath
    public boolean hasExactDistances() {
        return search.isExact();
    }

    /** Returns the standard error of {@link #estimate}, assuming that the row is within the given distance. */
    @HotPath
    public float error(int i, float distance) {
        return search.error(i, distance);
    }

    /** Returns whether the search left out copies of a vector that is nearer than result {@code i}. */
    @HotPath
    public boolean droppedCopiesBefore(int i) {
        return search.beam().nearestDroppedCopy() < estimate(i);
    }

    /** Returns whether result {@code i} is the last of so many copies that a search, with any k, may leave some out. */
    @HotPath
    public boolean endsRunOfCopies(int i) {
        return search.beam().endsRunOfCopies(i, DistanceGrowth.anchorRank(1));
    }

    /** Returns whether the search left out a row with the same estimate as its last result. */
    @HotPath
    public boolean endsWithinTie() {
        return search.beam().endsWithinTie();
    }

    /** Returns the number of distinct rows that the last search and {@link #visitNeighbors} have reached. */
    @HotPath
    public int visitedCount() {
        return search.visitedCount();
    }

    /** Returns visited row {@code i}. */
    @HotPath
    public int visitedRow(int i) {
        return search.visitedNode(i);
    }

    /** Appends the unvisited neighbors of a row to the visited rows, without scoring them. */
    @HotPath
    public void visitNeighbors(int row) {
        search.collectUnvisitedNeighbors(row);
    }

    /** Returns whether the results are in a cluster that does not contain the query, or are too close to rank. */
    @HotPath
    public boolean isUncertain() {
        return search.isUncertain();
    }

    /** Returns the number of nodes scored by all searches so far. */
    @HotPath
    public long scoredCount() {
        return search.scoredCount();
    }

    @Override
    public void close() {
        scorer.close();
    }
}
