package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.search.WorkMeter;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * Best-first graph search. It expands the nearest unexpanded candidate in the {@link Beam} until none remains or it
 * terminates early. Two checks keep its recall independent of the shape of the data:
 *
 * <ul>
 *   <li>It starts with estimated distances, and switches to exact ones when the candidates differ by little more than
 *       the quantization error.
 *   <li>If it ends in a cluster that does not contain the query, a nearer cluster may have no edge from there. It then
 *       continues from a growing sample of all nodes.
 * </ul>
 *
 * <p>Not thread-safe. The caller must hold a reader pin. Allocates only when the graph or {@code ef} has grown.
 */
final class BeamSearch {
    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;
    private static final ValueLayout.OfLong WORD = ValueLayout.JAVA_LONG_UNALIGNED;

    /** Number of beam positions examined to predict the next node to expand. */
    private static final int PREFETCH_LOOKAHEAD = 4;

    /** Number of steps between checks of the quantization error. */
    private static final int CHECK_INTERVAL = 8;

    /** Estimates suffice if the beam, without its nearest eighth, spans this many standard errors. */
    private static final float MIN_SPREAD_STANDARD_ERRORS = 3f;

    /** Nodes form a remote cluster if their distances are below this fraction of their distance from the query. */
    private static final float REMOTE_CLUSTER_RATIO = 0.6f;

    /** With fewer neighbors in its own cluster, a node has enough edges that lead out of it. */
    private static final int MIN_TRAPPING_NEIGHBORS = 12;

    /** A neighbor that its block rules out in error gets another chance, so a small margin suffices. */
    private static final float BLOCK_STANDARD_ERRORS = 1.4f;

    /** The most nodes that are expanded together by their blocks. */
    private static final int MAX_GROUP = 4;

    private static final int MIN_SAMPLES_PER_EF = 16;
    private static final int MAX_SAMPLES_PER_EF = 64;

    /** 2^32 divided by the golden ratio. Every prefix of its multiples is evenly spread modulo 2^32. */
    private static final int GOLDEN_STEP = 0x9E3779B9;

    /** A filtered expansion stops stepping over nodes once it has seen this many matches. */
    private static final int FILTERED_DEGREE = 48;

    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final NodeScorer scorer;
    private final Beam beam;
    private final NodeDistances nodeDistances;
    private final int[] entryNodes = new int[EntryPoints.CAPACITY];
    private final float[] groupDistances = new float[EntryGroups.GROUP_COUNT];
    private final int[] slots = new int[MAX_DEGREE];
    private final int[] blockSlots = new int[MAX_DEGREE];
    private final int[] group = new int[MAX_GROUP];
    private final long[] addresses = new long[MAX_DEGREE];
    private final int[] candidates = new int[MAX_DEGREE];
    private final float[] distances = new float[MAX_DEGREE + 1];
    private int candidateCount;

    /** Address of a bit set of the visited nodes. It is off-heap because it grows with the graph. */
    private long visited;

    private int visitedWords;
    private int[] visitedNodes = new int[1 << 9];
    private int visitedCount;

    private WorkMeter meter = WorkMeter.UNLIMITED;
    private long ignoredSequence;
    private int bound;
    private int nodesWithBlocks;
    private int ef;
    private int maxCopies;
    private int anchorRank;
    private int minExpansions;
    private int maxDepth = Integer.MAX_VALUE;
    private float terminationFactor;
    private boolean exact;
    private boolean remote;
    private int unprunedBatches;
    private long scoredCount;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    BeamSearch(VectorGraph graph, NodeScorer scorer) {
        this.graph = graph;
        this.nodes = graph.nodes();
        this.scorer = scorer;
        this.nodeDistances = new NodeDistances(nodes, graph.rows());
        this.beam = new Beam(scorer.space());
    }

    /**
     * Sets the parameters of subsequent searches. They stop once the next candidate is farther than the one at
     * {@code rank} by a factor that {@link DistanceGrowth} predicts (Al-Jazzazi et al., arXiv 2505.15636).
     *
     * @param capacity capacity of the beam
     * @param copies maximum number of equal vectors in the beam
     */
    @HotPath
    void configure(int capacity, int rank, int copies, WorkMeter workMeter) {
        ef = capacity;
        anchorRank = rank;
        maxCopies = copies;
        meter = workMeter;
        // The distance growth model does not apply to inner products.
        minExpansions = scorer.isInnerProduct() ? ef : DistanceGrowth.minExpansions(ef, rank);
        // A reopened graph counts its nodes while it is verified.
        long nodeCount = graph.isVerified() ? graph.nodeCount() : graph.indexedAcquire();
        terminationFactor = graph.growth().terminationFactor(ef, rank, nodeCount);
    }

    /** Makes subsequent searches use the {@link NeighborBlocks} of a number of leading nodes. */
    @HotPath
    void useBlocks(int coveredNodes) {
        nodesWithBlocks = coveredNodes;
    }

    /** Makes subsequent searches ignore the nodes that are deleted as of a sequence number, or none if it is 0. */
    @HotPath
    void ignoreDeleted(long sequence) {
        ignoredSequence = sequence;
    }

    /** Searches the nodes below {@code nodeBound} for the scorer's query. The results are in {@link #beam}. */
    @HotPath
    void run(int nodeBound) {
        bound = nodeBound;
        exact = !scorer.prefersCodes();
        remote = false;
        reset();
        seed();
        converge();
        int maxSamples = Math.min(
                2 * bound, ef * Math.clamp((int) Math.sqrt(bound) / 8, MIN_SAMPLES_PER_EF, MAX_SAMPLES_PER_EF));
        int sampled = 0;
        while (sampled < maxSamples) {
            remote = hasRemoteResults(MIN_TRAPPING_NEIGHBORS);
            if (!remote) {
                break;
            }
            int end = Math.min(maxSamples, 2 * (sampled + ef));
            seedFromSample(sampled, end);
            // A switch to exact distances discards the samples that were ranked by estimate.
            sampled = converge() ? 0 : end;
        }
    }

    /**
     * Like {@link #run}, but starts from nodes that are known to be near, and ends once the best {@code depth} are expanded.
     *
     * @return false if the results are too few or too uncertain to replace those of a whole search
     */
    @HotPath
    boolean refine(int nodeBound, int[] hints, int depth) {
        bound = nodeBound;
        exact = false;
        remote = false;
        reset();
        for (int hint : hints) {
            addIfLinked(hint);
        }
        offerSeeds();
        maxDepth = depth;
        boolean hasMore = true;
        while (hasMore && estimatesSeparateCandidates()) {
            hasMore = expand();
        }
        maxDepth = Integer.MAX_VALUE;
        return beam.count() == ef && estimatesSeparateCandidates() && !hasRemoteResults(MIN_TRAPPING_NEIGHBORS);
    }

    /** Expands candidates until the search terminates. Returns whether it switched to exact distances. */
    @HotPath
    private boolean converge() {
        boolean switched = false;
        boolean hasMore = true;
        while (hasMore) {
            hasMore = expand();
            if (!exact && !estimatesSeparateCandidates()) {
                int nearest = beam.node(0);
                exact = true;
                reset();
                add(nearest);
                seed();
                switched = true;
                hasMore = true;
            }
        }
        return switched;
    }

    /** Expands up to {@value #CHECK_INTERVAL} candidates or groups of them, and returns whether more may remain. */
    @HotPath
    private boolean expand() {
        for (int i = 0; i < CHECK_INTERVAL; i++) {
            int next = beam.firstUnexpanded();
            if (isFinishedAt(next)) {
                return false;
            }
            beam.markExpanded(next);
            if (!exact && beam.node(next) < nodesWithBlocks) {
                expandByBlocks(next);
            } else {
                collectUnvisitedNeighbors(beam.node(next));
                prefetchNext(next + 1);
                offerNeighbors();
            }
        }
        return true;
    }

    /**
     * Offers only the neighbors that may soon be expanded, because most of the others would leave the beam again. They stay
     * unvisited, and those that belong in it are in later lists too.
     *
     * <p>The farther down the beam, the less an expansion changes which node is next. The next few are therefore expanded with it,
     * so that their cache misses overlap.
     */
    @HotPath
    private void expandByBlocks(int position) {
        int limit = Math.min(MAX_GROUP, 1 + Math.ceilDiv(position, MAX_GROUP));
        int count = 1;
        group[0] = beam.node(position);
        while (count < limit) {
            int next = beam.firstUnexpanded();
            if (isFinishedAt(next) || beam.node(next) >= nodesWithBlocks) {
                break;
            }
            beam.markExpanded(next);
            group[count++] = beam.node(next);
        }
        prefetchSink = graph.neighborBlocks().prefetch(group, count, addresses);
        int rank = anchorRank + 2 * position;
        float threshold = rank < beam.count() ? beam.distance(rank) : beam.threshold();
        for (int i = 0; i < count; i++) {
            addByBlocks(group[i], threshold);
        }
        offerCandidates(beam.threshold(), Float.POSITIVE_INFINITY);
    }

    /** Adds the nodes of a list that its blocks cannot rule out to the candidates. */
    @HotPath
    private void addByBlocks(int list, float threshold) {
        scorer.signs().setThreshold(threshold, BLOCK_STANDARD_ERRORS);
        graph.neighborBlocks().readList(list, slots);
        int kept = ~graph.neighborBlocks().ruleOut(list, scorer.signs(), slots, blockSlots);
        if (candidateCount + Integer.bitCount(kept) > MAX_DEGREE) {
            offerCandidates(beam.threshold(), Float.POSITIVE_INFINITY);
        }
        ensureVisitedCapacity();
        for (; kept != 0; kept &= kept - 1) {
            addNeighbor(NodeFiles.neighborOf(slots[Integer.numberOfTrailingZeros(kept)]));
        }
        scoredCount++;
    }

    /** Tests the termination condition, ignoring differences within the quantization error. */
    @HotPath
    private boolean isFinishedAt(int position) {
        if (position == beam.count() || position >= maxDepth) {
            return true;
        }
        if (position < minExpansions || remote) {
            return false;
        }
        float distance = beam.distance(position);
        float anchor = beam.distance(anchorRank - 1);
        return distance > anchor * terminationFactor && distance > anchor + 2 * error(position, distance);
    }

    @HotPath
    private boolean estimatesSeparateCandidates() {
        if (beam.count() < Math.max(ef, CHECK_INTERVAL)) {
            return true;
        }
        int near = ef / 8;
        float far = beam.distance(ef - 1);
        // The spread of a short beam is often small by chance.
        float minSpread = ef < MAX_DEGREE ? MIN_SPREAD_STANDARD_ERRORS / 2 : MIN_SPREAD_STANDARD_ERRORS;
        return far - beam.distance(near) > minSpread * error(near, far);
    }

    @HotPath
    private boolean hasRemoteResults(int minNeighbors) {
        return isRemoteCluster(0, minNeighbors)
                || isRemoteCluster(Math.min(anchorRank, beam.count()) - 3, minNeighbors);
    }

    /** Returns whether a candidate is much closer to the next two, and to some of its neighbors, than to the query. */
    @HotPath
    private boolean isRemoteCluster(int first, int minNeighbors) {
        if (first < 0 || first + 3 > beam.count()) {
            return false;
        }
        RowSpace space = scorer.space();
        int node = beam.node(first);
        // An inner product query is a point at infinity, which inversion maps to the origin.
        float limit = REMOTE_CLUSTER_RATIO * (scorer.isInnerProduct() ? space.scale(node) : beam.distance(first));
        if (!(limit > 0 || scorer.isInnerProduct())
                || !isWithin(node, beam.node(first + 1), limit)
                || !isWithin(node, beam.node(first + 2), limit)) {
            return false;
        }
        NodeFiles.readSlots(nodes.linksAddress(node), slots);
        int near = 0;
        for (int slot = 0; slot < MAX_DEGREE && near < minNeighbors; slot++) {
            int neighbor = NodeFiles.neighborOf(slots[slot]);
            near += isInBounds(neighbor) && isWithin(node, neighbor, limit) ? 1 : 0;
        }
        return near == minNeighbors;
    }

    @HotPath
    private boolean isWithin(int node, int other, float limit) {
        nodeDistances.clear();
        return nodeDistances.between(nodeDistances.add(node), nodeDistances.add(other)) <= limit;
    }

    /**
     * Continues the last search among the matching nodes only, stepping over the others (ACORN-1; Patel et al., SIGMOD
     * 2024). It starts from the matching nodes that the last search visited.
     *
     * @param matches bit set that covers all nodes
     * @return the fraction of the expanded nodes' edges that lead to a match
     */
    @HotPath
    float runFiltered(long[] matches) {
        int seedCount = visitedCount;
        reset();
        for (int i = 0; i < seedCount; i++) {
            if (contains(matches, visitedNodes[i])) {
                add(visitedNodes[i]);
            }
        }
        offerSeeds();
        int edges = 0;
        int matchingEdges = 0;
        for (int next = beam.firstUnexpanded(); !isFinishedAt(next); next = beam.firstUnexpanded()) {
            beam.markExpanded(next);
            int found = addMatchingNeighbors(nodes.linksAddress(beam.node(next)), matches);
            int skipped = 0;
            for (int slot : slots) {
                if (isInBounds(NodeFiles.neighborOf(slot)) && !contains(matches, NodeFiles.neighborOf(slot))) {
                    addresses[skipped++] = nodes.linksAddress(NodeFiles.neighborOf(slot));
                }
            }
            edges += found + skipped;
            matchingEdges += found;
            prefetchSink = AddressSpace.prefetch(addresses, skipped, 0, NodeLayout.NEIGHBOR_LIST_BYTES);
            for (int i = 0; i < skipped && found < FILTERED_DEGREE; i++) {
                found += addMatchingNeighbors(addresses[i], matches);
            }
            offerCandidates(beam.threshold());
        }
        // Most edges lead to no match, so even a small cluster can trap this search.
        remote = hasRemoteResults(0);
        return (float) matchingEdges / Math.max(1, edges);
    }

    /** Adds the matching nodes of a list to the candidates, and returns their number, including visited ones. */
    @HotPath
    private int addMatchingNeighbors(long links, long[] matches) {
        NodeFiles.readSlots(links, slots);
        int mask = 0;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = NodeFiles.neighborOf(slots[slot]);
            if (isInBounds(neighbor)) {
                mask |= (int) (matches[neighbor >>> 6] >>> neighbor & 1) << slot;
            }
        }
        for (int remaining = mask; remaining != 0; remaining &= remaining - 1) {
            add(NodeFiles.neighborOf(slots[Integer.numberOfTrailingZeros(remaining)]));
        }
        return Integer.bitCount(mask);
    }

    @HotPath
    private void seed() {
        if (!exact && nodesWithBlocks > 0) {
            seedByBlocks();
            return;
        }
        // Entries are grouped by distance, so the best entry by inner product may belong to a head that scores poorly.
        EntryGroups groups = scorer.isInnerProduct() ? null : graph.entries().groups();
        if (groups == null) {
            int count = graph.entries().copyBelow(bound, entryNodes);
            for (int i = 0; i < count; i++) {
                add(entryNodes[i]);
            }
        } else {
            offerSeeds();
            seedFromNearestGroups(groups);
        }
        // Similar rows often arrive together, in a region that has no entry point yet.
        addIfLinked(Math.min(bound, graph.indexedAcquire()) - 1);
        offerSeeds();
    }

    /** Offers enough entry points to give a threshold, and then those of the others that may be the nearest. */
    @HotPath
    private void seedByBlocks() {
        addIfLinked(Math.min(bound, graph.indexedAcquire()) - 1);
        for (int i = 0;
                i < Math.min(DistanceGrowth.anchorRank(1), graph.entries().count());
                i++) {
            add(graph.entries().node(i));
        }
        offerCandidates(Float.POSITIVE_INFINITY);
        for (int list = -1; list >= -NeighborBlocks.ENTRY_LISTS; list--) {
            addByBlocks(list, beam.count() > 0 ? beam.distance(0) : Float.POSITIVE_INFINITY);
            offerCandidates(beam.threshold(), Float.POSITIVE_INFINITY);
        }
    }

    /** Offers the group heads, then the members of the nearest groups. */
    @HotPath
    private void seedFromNearestGroups(EntryGroups groups) {
        for (int group = 0; group < EntryGroups.GROUP_COUNT; group++) {
            groupDistances[group] = add(groups.head(group)) ? 0 : Float.POSITIVE_INFINITY;
        }
        offerCandidates(Float.POSITIVE_INFINITY);
        int head = 0;
        for (int group = 0; group < EntryGroups.GROUP_COUNT; group++) {
            if (groupDistances[group] == 0) {
                groupDistances[group] = distances[head++];
            }
        }
        int members = 0;
        for (int round = 0; round < EntryGroups.GROUP_COUNT && members < EntryGroups.MIN_MEMBERS_SCORED; round++) {
            int nearest = 0;
            for (int group = 1; group < EntryGroups.GROUP_COUNT; group++) {
                nearest = groupDistances[group] < groupDistances[nearest] ? group : nearest;
            }
            groupDistances[nearest] = Float.POSITIVE_INFINITY;
            for (int i = 0; i < groups.size(nearest); i++) {
                add(groups.member(nearest, i));
            }
            members += groups.size(nearest);
        }
    }

    /** Offers a range of an evenly spread sequence of nodes, which is the same on every replica. */
    @HotPath
    private void seedFromSample(int from, int to) {
        int indexed = Math.min(bound, graph.indexedAcquire());
        // Draw more often if many rows have no node.
        int draws = Math.clamp(indexed / Math.max(1, graph.nodeCount()), 1, MIN_SAMPLES_PER_EF);
        for (int i = from * draws; i < Math.min(2L * indexed, (long) to * draws); i++) {
            addIfLinked((int) ((Integer.toUnsignedLong(i * GOLDEN_STEP) * indexed) >>> Integer.SIZE));
        }
        offerSeeds();
    }

    /** Adds a candidate unless its first slot is empty, as it is for rows that were skipped or removed. */
    @HotPath
    private void addIfLinked(int node) {
        if (node >= 0 && AddressSpace.ALL.get(NodeFiles.INT, nodes.linksAddress(node)) != 0) {
            add(node);
        }
    }

    /** Adds a candidate unless it is visited or out of bounds, and returns whether it did. */
    @HotPath
    private boolean add(int node) {
        if (!isInBounds(node) || markVisited(node) == 0) {
            return false;
        }
        ensureVisitedCapacity();

        visitedNodes[visitedCount++] = node;
        candidates[candidateCount++] = node;
        if (candidateCount == MAX_DEGREE) {
            offerSeeds();
        }
        return true;
    }

    /** Offers candidates that are mostly distant, so that even an exact search can rule them out by estimate. */
    @HotPath
    private void offerSeeds() {
        if (canPrune()) {
            pruneByEstimate();
        }
        offerCandidates(beam.threshold());
    }

    /** Like {@link #offerSeeds}, but tries the codes exponentially less often while they rule nothing out. */
    @HotPath
    private void offerNeighbors() {
        if (canPrune() && candidateCount > 0) {
            unprunedBatches = Integer.bitCount(unprunedBatches) <= 1 && pruneByEstimate() ? 0 : unprunedBatches + 1;
        }
        offerCandidates(beam.threshold());
    }

    @HotPath
    private boolean canPrune() {
        return exact && scorer.prefersCodes() && beam.count() == ef;
    }

    /** Drops the candidates whose vectors need not be read, and returns whether there were any. */
    @HotPath
    private boolean pruneByEstimate() {
        int count = candidateCount;
        candidateCount = scorer.codes()
                .retainWithin(candidates, count, beam.threshold(), QuantizedScorer.SAFE_STANDARD_ERRORS, distances);
        scoredCount += count - candidateCount;
        return candidateCount < count;
    }

    /** Scores the candidates and moves the competitive ones to the beam. */
    @HotPath
    private void offerCandidates(float threshold) {
        offerCandidates(threshold, threshold);
    }

    /** Like the other overload, with the distance beyond which binary codes may rule candidates out. */
    @HotPath
    private void offerCandidates(float threshold, float binaryThreshold) {
        int count = candidateCount;
        candidateCount = 0;
        scoredCount += count;
        meter.charge((count + 1L) * (exact ? scorer.space().floatBytes() : scorer.vector().length));
        if (exact) {
            scorer.scoreExactly(candidates, count, distances);
        } else {
            count = scorer.codes().score(candidates, count, binaryThreshold, distances);
        }
        for (int i = 0; i < count; i++) {
            if (!(distances[i] > threshold)
                    && (ignoredSequence == 0 || graph.rows().isLiveAt(candidates[i], ignoredSequence))) {
                beam.offer(candidates[i], distances[i]);
            }
        }
    }

    /**
     * Prefetches the neighbor list of the node most likely to be expanded next, so that the load overlaps with
     * loading the candidates' codes.
     */
    @HotPath
    private void prefetchNext(int position) {
        int end = Math.min(beam.count(), position + PREFETCH_LOOKAHEAD);
        for (int i = position; i < end; i++) {
            if (!beam.isExpanded(i)) {
                long links = nodes.linksAddress(beam.node(i));
                prefetchSink = AddressSpace.ALL.get(NodeFiles.INT, links)
                        ^ AddressSpace.ALL.get(NodeFiles.INT, links + NodeLayout.CACHE_LINE_BYTES);
                return;
            }
        }
    }

    @HotPath
    int visitedCount() {
        return visitedCount;
    }

    @HotPath
    int visitedNode(int i) {
        return visitedNodes[i];
    }

    /** Makes the unvisited neighbors of a node the candidates, and appends them to the visited nodes. */
    @HotPath
    void collectUnvisitedNeighbors(int node) {
        ensureVisitedCapacity();
        NodeFiles.readSlots(nodes.linksAddress(node), slots);
        candidateCount = 0;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            addNeighbor(NodeFiles.neighborOf(slots[slot]));
        }
    }

    /** Like {@link #add}, but without a branch on whether the node is visited. The arrays must have room for it. */
    @HotPath
    private void addNeighbor(int node) {
        if (isInBounds(node)) {
            int isNew = markVisited(node);
            candidates[candidateCount] = node;
            visitedNodes[visitedCount] = node;
            candidateCount += isNew;
            visitedCount += isNew;
        }
    }

    /** Marks a node within the bound. Returns 1 if it was unvisited, otherwise 0. */
    @HotPath
    private int markVisited(int node) {
        long word = AddressSpace.ALL.get(WORD, visitedAddress(node));
        AddressSpace.ALL.set(WORD, visitedAddress(node), word | 1L << node);
        return (int) (~(word >>> node) & 1);
    }

    @HotPath
    private long visitedAddress(int node) {
        return AddressSpace.bounded(visited) + (long) (node >>> 6) * Long.BYTES;
    }

    /** An empty slot decodes to -1, which fails the unsigned comparison. */
    @HotPath
    private boolean isInBounds(int node) {
        return Integer.compareUnsigned(node, bound) < 0;
    }

    @HotPath
    private static boolean contains(long[] bits, int node) {
        return (bits[node >>> 6] & 1L << node) != 0;
    }

    private void reset() {
        for (int i = 0; i < visitedCount; i++) {
            AddressSpace.ALL.set(WORD, visitedAddress(visitedNodes[i]), 0);
        }
        visitedCount = 0;
        unprunedBatches = 0;
        candidateCount = 0;
        int words = (bound >>> 6) + 1;
        if (visitedWords < words) {
            int grownWords = Math.max(words, 2 * visitedWords);
            visited = scorer.arena().allocate(ValueLayout.JAVA_LONG, grownWords).address();
            visitedWords = grownWords;
        }
        beam.reset(ef, maxCopies);
    }

    private void ensureVisitedCapacity() {
        if (visitedCount + MAX_DEGREE > visitedNodes.length) {
            visitedNodes = Arrays.copyOf(visitedNodes, 2 * visitedNodes.length);
        }
    }

    /** Returns the results of the last search. */
    @HotPath
    Beam beam() {
        return beam;
    }

    /** Returns the standard error of a distance in the beam, assuming that the node is within the given distance. */
    @HotPath
    float error(int position, float distance) {
        return exact ? 0 : scorer.codes().error(beam.node(position), distance);
    }

    /** Returns whether the distances in the beam were computed at full precision. */
    @HotPath
    boolean isExact() {
        return exact;
    }

    /** Returns whether the last search ended in a remote cluster or with estimates that are too close to rank. */
    @HotPath
    boolean isUncertain() {
        return remote || (!exact && !estimatesSeparateCandidates());
    }

    /** Returns the number of nodes scored by all searches so far. */
    @HotPath
    long scoredCount() {
        return scoredCount;
    }
}
