package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.lang.foreign.Arena;
import java.util.Arrays;

/**
 * Best-first graph search over quantized distances. The beam holds the {@code ef} nearest candidates. The search
 * expands the nearest unexpanded candidate until none remains or it terminates early. Each node is scored at most
 * once.
 *
 * <p>Not thread-safe. A searching thread must hold a reader pin; an inserter needs no extra pin. Allocates only when
 * the graph or {@code ef} has grown.
 */
final class BeamSearch implements AutoCloseable {
    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;
    /** Argument to {@link #run} that excludes no node. */
    static final int NO_EXCLUSION = -1;

    private static final int EXPANDED = 1;
    /** Number of beam positions examined to predict the next node to expand. */
    private static final int PREFETCH_LOOKAHEAD = 4;

    /** A node is pruned if its estimate exceeds the threshold by this many standard errors. */
    private static final float PRUNING_STANDARD_ERRORS = 2.5f;

    private final NodeFiles nodes;
    private final boolean innerProduct;
    private final Arena arena = Arena.ofShared();
    private final QuantizedScorer scorer;
    private final float[] vector;
    private final int[] entryNodes = new int[EntryPoints.CAPACITY];
    private final float[] groupDistances = new float[EntryGroups.GROUP_COUNT];
    private final int[] slots = new int[MAX_DEGREE];
    private final int[] candidates = new int[MAX_DEGREE];
    private final float[] estimates = new float[MAX_DEGREE + 1];

    private long[] visited = {};
    private int[] visitedNodes = new int[1 << 12];
    private int visitedCount;
    /**
     * Sorted candidates, each packing the estimate, the node and the expanded flag. Ties favor the newest node, which
     * among many duplicate vectors leads to neighbor lists with free slots.
     */
    private long[] beam = {};

    private int beamCount;
    private int searchBound;
    private int searchEf;
    private int anchorRank = 1;
    private int minExpansions = 1;
    private float terminationFactor = Float.POSITIVE_INFINITY;
    /** All beam positions before this index are expanded. */
    private int cursor;

    private int prefetchSink;

    /**
     * Creates a search over the given nodes.
     *
     * @param innerProduct whether rows are {@linkplain RowVectors#areInverted inverted} and estimates are negated inner
     *     products instead of distances
     */
    BeamSearch(NodeFiles nodes, boolean innerProduct) {
        this.nodes = nodes;
        this.innerProduct = innerProduct;
        this.scorer = new QuantizedScorer(nodes, arena, innerProduct);
        this.vector = new float[nodes.layout().paddedDimension()];
    }

    /** Returns the query buffer. Fill it with the zero-padded vector, then call {@link #prepare}. */
    float[] vector() {
        return vector;
    }

    /** Transforms {@link #vector} in place and sets it as the query. */
    @HotPath
    void prepare(QuantizationTransform transform) {
        transform.apply(vector);
        scorer.prepare(vector);
    }

    /**
     * Makes subsequent searches stop once the next candidate is farther than the n-th nearest by a given factor
     * (distance-adaptive beam search; Al-Jazzazi et al., arXiv 2505.15636). Queries whose neighbors are tightly
     * clustered stop soonest.
     *
     * @param rank n, the rank of the reference candidate
     */
    @HotPath
    void configureEarlyTermination(int rank, int ef, DistanceGrowth growth) {
        anchorRank = rank;
        // The distance growth model does not apply to inner products.
        minExpansions = innerProduct ? ef : DistanceGrowth.minExpansions(ef, rank);
        terminationFactor = growth.terminationFactor(ef, rank);
    }

    /**
     * Runs the search. Read the results, nearest first by estimate, with {@link #node}.
     *
     * @param bound exclusive upper bound on the node ids to visit
     * @param ef capacity of the beam
     * @param excludedNode node to skip, or {@link #NO_EXCLUSION}
     * @return the number of results
     */
    @HotPath
    int run(EntryPoints entries, int bound, int ef, int excludedNode) {
        reset(bound, ef);
        searchBound = bound;
        searchEf = ef;
        cursor = 0;
        if (excludedNode != NO_EXCLUSION) {
            visited[excludedNode >>> 6] = 1L << excludedNode;
            visitedNodes[visitedCount++] = excludedNode;
        }
        // Entries are grouped by distance, so the best entry by inner product may belong to a head that scores poorly.
        EntryGroups groups = innerProduct ? null : entries.groups();
        if (groups == null) {
            seedFromAllEntries(entries);
        } else {
            seedFromNearestGroups(groups);
        }
        return expand();
    }

    @HotPath
    private int expand() {
        int ef = searchEf;
        int next = cursor;
        while (next < beamCount) {
            long best = beam[next];
            if ((best & EXPANDED) != 0) {
                next++;
                continue;
            }
            if (next >= minExpansions && exceedsCutoff(estimate(next), estimate(anchorRank - 1))) {
                break;
            }
            beam[next] = best | EXPANDED;
            int count = collectUnvisitedNeighbors(Integer.MAX_VALUE - ((int) best >>> 1), searchBound);
            prefetchNext(next + 1);
            next = Math.min(next + 1, offerAll(count, ef));
        }
        cursor = next;
        return beamCount;
    }

    /** Tests the early termination condition, ignoring differences within the quantization error. */
    @HotPath
    private boolean exceedsCutoff(float estimate, float anchorEstimate) {
        return estimate > anchorEstimate * terminationFactor && estimate > anchorEstimate + scorer.error();
    }

    /** Returns whether the last search stopped before expanding the whole beam. */
    @HotPath
    boolean terminatedEarly() {
        return cursor < beamCount;
    }

    /**
     * Offers every entry point to the beam. Each costs one comparison, and together they reach clusters that are not
     * connected to the nearest entry point.
     */
    @HotPath
    private void seedFromAllEntries(EntryPoints entries) {
        int count = entries.copyBelow(searchBound, entryNodes);
        int next = 0;
        while (next < count) {
            int candidateCount = 0;
            while (next < count && candidateCount < MAX_DEGREE) {
                candidateCount = addIfUnvisited(entryNodes[next++], candidateCount);
            }
            offerAll(candidateCount, searchEf);
        }
    }

    /** Offers the group heads, then the members of the nearest groups. */
    @HotPath
    private void seedFromNearestGroups(EntryGroups groups) {
        int heads = 0;
        for (int group = 0; group < EntryGroups.GROUP_COUNT; group++) {
            int before = heads;
            heads = addIfUnvisited(groups.head(group), heads);
            groupDistances[group] = heads > before ? 0 : Float.POSITIVE_INFINITY;
        }
        scorer.score(candidates, heads, Float.POSITIVE_INFINITY, estimates);
        int head = 0;
        for (int group = 0; group < EntryGroups.GROUP_COUNT; group++) {
            if (groupDistances[group] == 0) {
                groupDistances[group] = estimates[head];
                offer(candidates[head], estimates[head], searchEf);
                head++;
            }
        }
        int members = 0;
        for (int round = 0; round < EntryGroups.GROUP_COUNT && members < EntryGroups.MIN_MEMBERS_SCORED; round++) {
            int nearest = 0;
            for (int group = 1; group < EntryGroups.GROUP_COUNT; group++) {
                nearest = groupDistances[group] < groupDistances[nearest] ? group : nearest;
            }
            groupDistances[nearest] = Float.POSITIVE_INFINITY;
            members += seedFromGroup(groups, nearest);
        }
    }

    @HotPath
    private int seedFromGroup(EntryGroups groups, int group) {
        int size = groups.size(group);
        int next = 0;
        while (next < size) {
            int candidateCount = 0;
            while (next < size && candidateCount < MAX_DEGREE) {
                candidateCount = addIfUnvisited(groups.member(group, next++), candidateCount);
            }
            offerAll(candidateCount, searchEf);
        }
        return size;
    }

    /** Appends a node to the candidates unless it is visited or out of bounds. Returns the new candidate count. */
    @HotPath
    private int addIfUnvisited(int node, int candidateCount) {
        if (node >= searchBound) {
            return candidateCount;
        }
        long word = visited[node >>> 6];
        if ((word & 1L << node) != 0) {
            return candidateCount;
        }
        visited[node >>> 6] = word | 1L << node;
        visitedNodes[visitedCount++] = node;
        candidates[candidateCount] = node;
        return candidateCount + 1;
    }

    /**
     * Scores the candidates and inserts the competitive ones. Returns the lowest insertion position, or {@code ef} if
     * none was inserted.
     */
    @HotPath
    private int offerAll(int candidateCount, int ef) {
        int count = scorer.score(candidates, candidateCount, threshold(ef), estimates);
        int first = ef;
        for (int i = 0; i < count; i++) {
            int position = offer(candidates[i], estimates[i], ef);
            first = Math.min(first, position);
        }
        return first;
    }

    /** Implements {@link GraphSearcher#retainWithin}. Does not modify the beam. */
    @HotPath
    int retainWithin(int[] nodeIds, int count, float threshold) {
        int retained = 0;
        for (int first = 0; first < count; first += MAX_DEGREE) {
            int candidateCount = Math.min(MAX_DEGREE, count - first);
            System.arraycopy(nodeIds, first, candidates, 0, candidateCount);
            int scoredCount = scorer.score(candidates, candidateCount, threshold, estimates);
            for (int i = 0; i < scoredCount; i++) {
                nodeIds[retained] = candidates[i];
                // A NaN estimate is retained.
                retained += estimates[i] - PRUNING_STANDARD_ERRORS * scorer.error(i) > threshold ? 0 : 1;
            }
        }
        return retained;
    }

    /** Returns the distance that a node must beat to enter the beam. */
    @HotPath
    private float threshold(int ef) {
        return beamCount == ef ? estimate(ef - 1) : Float.POSITIVE_INFINITY;
    }

    /**
     * Prefetches the neighbor list of the node most likely to be expanded next, so that the load overlaps with
     * loading the candidates' codes.
     */
    @HotPath
    private void prefetchNext(int position) {
        int end = Math.min(beamCount, position + PREFETCH_LOOKAHEAD);
        for (int i = position; i < end; i++) {
            if ((beam[i] & EXPANDED) == 0) {
                prefetchNeighbors(node(i));
                return;
            }
        }
    }

    @HotPath
    private void prefetchNeighbors(int node) {
        long links = nodes.linksAddress(nodes.baseAddressesAcquire(), node);
        prefetchSink = AddressSpace.ALL.get(NodeFiles.INT, links)
                + AddressSpace.ALL.get(NodeFiles.INT, links + NodeLayout.CACHE_LINE_BYTES);
    }

    /** Collects the unvisited neighbors of a node as candidates, and returns their count. */
    @HotPath
    private int collectUnvisitedNeighbors(int node, int bound) {
        if (visitedCount + MAX_DEGREE > visitedNodes.length) {
            growVisitedNodes();
        }
        NodeFiles.readNeighbors(AddressSpace.ALL, nodes.linksAddress(nodes.baseAddressesAcquire(), node), slots);
        int count = 0;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = slots[slot] - 1;
            // An empty slot is -1, which fails the unsigned comparison.
            if (Integer.compareUnsigned(neighbor, bound) < 0) {
                long word = visited[neighbor >>> 6];
                visited[neighbor >>> 6] = word | 1L << neighbor;
                candidates[count] = neighbor;
                visitedNodes[visitedCount + count] = neighbor;
                count += (int) (~(word >>> neighbor) & 1);
            }
        }
        visitedCount += count;
        return count;
    }

    /** Inserts a node in sorted order. Returns its position, or {@code ef} if it is not competitive. */
    @HotPath
    private int offer(int node, float estimate, int ef) {
        int bits = Float.floatToRawIntBits(innerProduct ? estimate : Math.max(0, estimate));
        long key = (long) sortableFloatBits(bits) << 32 | (long) (Integer.MAX_VALUE - node) << 1;
        if (beamCount == ef && key >= beam[ef - 1]) {
            return ef;
        }
        // Branchless binary search: a data-dependent branch would be mispredicted half the time.
        int low = 0;
        for (int length = beamCount; length > 0; ) {
            int step = (length + 1) >>> 1;
            low += beam[low + step - 1] <= key ? step : 0;
            length -= step;
        }
        System.arraycopy(beam, low, beam, low + 1, Math.min(beamCount, ef - 1) - low);
        beam[low] = key;
        beamCount = Math.min(beamCount + 1, ef);
        return low;
    }

    /** Converts float bits to an int with the same sort order. The conversion is its own inverse. */
    @HotPath
    private static int sortableFloatBits(int bits) {
        return bits ^ (bits >> (Integer.SIZE - 1) >>> 1);
    }

    private void reset(int bound, int ef) {
        for (int i = 0; i < visitedCount; i++) {
            visited[visitedNodes[i] >>> 6] = 0;
        }
        visitedCount = 0;
        beamCount = 0;
        int words = (bound >>> 6) + 1;
        if (visited.length < words) {
            visited = new long[Math.max(words, 2 * visited.length)];
        }
        if (beam.length < ef) {
            beam = new long[ef];
        }
    }

    private void growVisitedNodes() {
        visitedNodes = Arrays.copyOf(visitedNodes, 2 * visitedNodes.length);
    }

    /** Returns the number of results of the last search. */
    @HotPath
    int resultCount() {
        return beamCount;
    }

    /** Returns the node at beam position {@code i}. */
    @HotPath
    int node(int i) {
        return Integer.MAX_VALUE - ((int) beam[i] >>> 1);
    }

    /** Returns the estimated squared distance at beam position {@code i}. */
    @HotPath
    float estimate(int i) {
        return Float.intBitsToFloat(sortableFloatBits((int) (beam[i] >>> 32)));
    }

    /** Exposes the prefetched data so that the JIT cannot eliminate the loads. */
    int prefetchSink() {
        return prefetchSink;
    }

    @Override
    public void close() {
        arena.close();
    }
}
