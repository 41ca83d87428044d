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
    private static final int DEGREE = NodeLayout.DEGREE;
    /** Argument to {@link #run} that excludes no node. */
    static final int ALL = -1;

    private static final int EXPANDED = 1;
    /** Number of beam positions examined to predict the next node to expand. */
    private static final int PLACES_AHEAD = 4;

    /** A node is pruned if its estimate exceeds the threshold by this many standard errors. */
    private static final float ERRORS = 2.5f;

    private final NodeFiles nodes;
    private final boolean byProducts;
    private final Arena arena = Arena.ofShared();
    private final CodeScan scan;
    private final float[] vector;
    private final int[] entryNodes = new int[EntryPoints.CAPACITY];
    private final float[] groupDistances = new float[EntryGroups.GROUPS];
    private final int[] slots = new int[DEGREE];
    private final int[] candidates = new int[DEGREE];
    private final float[] estimates = new float[DEGREE + 1];

    private long[] visited = {};
    private int[] touched = new int[1 << 12];
    private int touchedCount;
    /**
     * Sorted candidates, each packing the estimate, the node and the expanded flag. Ties favor the newest node, which
     * among many duplicate vectors leads to neighbor lists with free slots.
     */
    private long[] beam = {};

    private int beamCount;
    private int searchBound;
    private int searchWidth;
    private int anchor = 1;
    private int least = 1;
    private float factor = Float.POSITIVE_INFINITY;
    /** All beam positions before this index are expanded. */
    private int cursor;

    private int ahead;

    /**
     * Creates a search over the given nodes.
     *
     * @param byProducts whether rows are {@linkplain RowVectors#areInverted inverted} and estimates are negated inner
     *     products instead of distances
     */
    BeamSearch(NodeFiles nodes, boolean byProducts) {
        this.nodes = nodes;
        this.byProducts = byProducts;
        this.scan = new CodeScan(nodes, arena, byProducts);
        this.vector = new float[nodes.layout().paddedDimension()];
    }

    /** Returns the query buffer. Fill it with the zero-padded vector, then call {@link #prepare}. */
    float[] vector() {
        return vector;
    }

    /** Transforms {@link #vector} in place and sets it as the query. */
    @HotPath
    void prepare(QuerySpace space) {
        space.enter(vector);
        scan.prepare(vector);
    }

    /**
     * Makes subsequent searches stop once the next candidate is farther than the n-th nearest by a given factor
     * (distance-adaptive beam search; Al-Jazzazi et al., arXiv 2505.15636). Queries whose neighbors are tightly
     * clustered stop soonest.
     *
     * @param place n, the rank of the reference candidate
     */
    @HotPath
    void lookUpTo(int place, int width, DistanceGrowth growth) {
        anchor = place;
        // The distance growth model does not apply to inner products.
        least = byProducts ? width : DistanceGrowth.least(width, place);
        factor = growth.factor(width, place);
    }

    /**
     * Runs the search. Read the results, nearest first by estimate, with {@link #node}.
     *
     * @param bound exclusive upper bound on the node ids to visit
     * @param width capacity of the beam
     * @param without node to skip, or {@link #ALL}
     * @return the number of results
     */
    @HotPath
    int run(EntryPoints entries, int bound, int width, int without) {
        reset(bound, width);
        searchBound = bound;
        searchWidth = width;
        cursor = 0;
        if (without != ALL) {
            visited[without >>> 6] = 1L << without;
            touched[touchedCount++] = without;
        }
        // Entries are grouped by distance, so the best entry by inner product may belong to a head that scores poorly.
        EntryGroups groups = byProducts ? null : entries.groups();
        if (groups == null) {
            enterAll(entries);
        } else {
            enterNearest(groups);
        }
        return expand();
    }

    @HotPath
    private int expand() {
        int width = searchWidth;
        int next = cursor;
        while (next < beamCount) {
            long best = beam[next];
            if ((best & EXPANDED) != 0) {
                next++;
                continue;
            }
            if (next >= least && isFar(estimate(next), estimate(anchor - 1))) {
                break;
            }
            beam[next] = best | EXPANDED;
            int count = collect(Integer.MAX_VALUE - ((int) best >>> 1), searchBound);
            readAhead(next + 1);
            next = Math.min(next + 1, offerAll(count, width));
        }
        cursor = next;
        return beamCount;
    }

    /** Tests the early termination condition, ignoring differences within the quantization error. */
    @HotPath
    private boolean isFar(float estimate, float near) {
        return estimate > near * factor && estimate > near + scan.error();
    }

    /** Returns whether the last search stopped before expanding the whole beam. */
    @HotPath
    boolean endedEarly() {
        return cursor < beamCount;
    }

    /**
     * Offers every entry point to the beam. Each costs one comparison, and together they reach clusters that are not
     * connected to the nearest entry point.
     */
    @HotPath
    private void enterAll(EntryPoints entries) {
        int count = entries.copyBelow(searchBound, entryNodes);
        int next = 0;
        while (next < count) {
            int gathered = 0;
            while (next < count && gathered < DEGREE) {
                gathered = gather(entryNodes[next++], gathered);
            }
            offerAll(gathered, searchWidth);
        }
    }

    /** Offers the group heads, then the members of the nearest groups. */
    @HotPath
    private void enterNearest(EntryGroups groups) {
        int heads = 0;
        for (int group = 0; group < EntryGroups.GROUPS; group++) {
            int before = heads;
            heads = gather(groups.head(group), heads);
            groupDistances[group] = heads > before ? 0 : Float.POSITIVE_INFINITY;
        }
        scan.scan(candidates, heads, Float.POSITIVE_INFINITY, estimates);
        int head = 0;
        for (int group = 0; group < EntryGroups.GROUPS; group++) {
            if (groupDistances[group] == 0) {
                groupDistances[group] = estimates[head];
                offer(candidates[head], estimates[head], searchWidth);
                head++;
            }
        }
        int members = 0;
        for (int turn = 0; turn < EntryGroups.GROUPS && members < EntryGroups.MEMBERS; turn++) {
            int nearest = 0;
            for (int group = 1; group < EntryGroups.GROUPS; group++) {
                nearest = groupDistances[group] < groupDistances[nearest] ? group : nearest;
            }
            groupDistances[nearest] = Float.POSITIVE_INFINITY;
            members += enterGroup(groups, nearest);
        }
    }

    @HotPath
    private int enterGroup(EntryGroups groups, int group) {
        int size = groups.size(group);
        int next = 0;
        while (next < size) {
            int gathered = 0;
            while (next < size && gathered < DEGREE) {
                gathered = gather(groups.member(group, next++), gathered);
            }
            offerAll(gathered, searchWidth);
        }
        return size;
    }

    /** Appends a node to the candidates unless it is visited or out of bounds. Returns the new candidate count. */
    @HotPath
    private int gather(int node, int gathered) {
        if (node >= searchBound) {
            return gathered;
        }
        long word = visited[node >>> 6];
        if ((word & 1L << node) != 0) {
            return gathered;
        }
        visited[node >>> 6] = word | 1L << node;
        touched[touchedCount++] = node;
        candidates[gathered] = node;
        return gathered + 1;
    }

    /**
     * Scores the candidates and inserts the competitive ones. Returns the lowest insertion position, or {@code ef} if
     * none was inserted.
     */
    @HotPath
    private int offerAll(int gathered, int width) {
        int count = scan.scan(candidates, gathered, threshold(width), estimates);
        int first = width;
        for (int i = 0; i < count; i++) {
            int place = offer(candidates[i], estimates[i], width);
            first = Math.min(first, place);
        }
        return first;
    }

    /** Implements {@link GraphSearcher#keepNear}. Does not modify the beam. */
    @HotPath
    int keepNear(int[] some, int count, float threshold) {
        int kept = 0;
        for (int first = 0; first < count; first += DEGREE) {
            int gathered = Math.min(DEGREE, count - first);
            System.arraycopy(some, first, candidates, 0, gathered);
            int left = scan.scan(candidates, gathered, threshold, estimates);
            for (int i = 0; i < left; i++) {
                some[kept] = candidates[i];
                // A NaN estimate is retained.
                kept += estimates[i] - ERRORS * scan.error(i) > threshold ? 0 : 1;
            }
        }
        return kept;
    }

    /** Returns the distance that a node must beat to enter the beam. */
    @HotPath
    private float threshold(int width) {
        return beamCount == width ? estimate(width - 1) : Float.POSITIVE_INFINITY;
    }

    /**
     * Prefetches the neighbor list of the node most likely to be expanded next, so that the load overlaps with
     * loading the candidates' codes.
     */
    @HotPath
    private void readAhead(int place) {
        int end = Math.min(beamCount, place + PLACES_AHEAD);
        for (int i = place; i < end; i++) {
            if ((beam[i] & EXPANDED) == 0) {
                touchList(node(i));
                return;
            }
        }
    }

    @HotPath
    private void touchList(int node) {
        long links = nodes.linksAddress(nodes.basesAcquire(), node);
        ahead = AddressSpace.ALL.get(NodeFiles.INT, links)
                + AddressSpace.ALL.get(NodeFiles.INT, links + NodeLayout.LINE_BYTES);
    }

    /** Collects the unvisited neighbors of a node as candidates, and returns their count. */
    @HotPath
    private int collect(int node, int bound) {
        if (touchedCount + DEGREE > touched.length) {
            growTouched();
        }
        NodeFiles.neighbours(AddressSpace.ALL, nodes.linksAddress(nodes.basesAcquire(), node), slots);
        int count = 0;
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = slots[slot] - 1;
            // An empty slot is -1, which fails the unsigned comparison.
            if (Integer.compareUnsigned(neighbour, bound) < 0) {
                long word = visited[neighbour >>> 6];
                visited[neighbour >>> 6] = word | 1L << neighbour;
                candidates[count] = neighbour;
                touched[touchedCount + count] = neighbour;
                count += (int) (~(word >>> neighbour) & 1);
            }
        }
        touchedCount += count;
        return count;
    }

    /** Inserts a node in sorted order. Returns its position, or {@code ef} if it is not competitive. */
    @HotPath
    private int offer(int node, float estimate, int width) {
        int bits = Float.floatToRawIntBits(byProducts ? estimate : Math.max(0, estimate));
        long key = (long) sortable(bits) << 32 | (long) (Integer.MAX_VALUE - node) << 1;
        if (beamCount == width && key >= beam[width - 1]) {
            return width;
        }
        // Branchless binary search: a data-dependent branch would be mispredicted half the time.
        int low = 0;
        for (int length = beamCount; length > 0; ) {
            int step = (length + 1) >>> 1;
            low += beam[low + step - 1] <= key ? step : 0;
            length -= step;
        }
        System.arraycopy(beam, low, beam, low + 1, Math.min(beamCount, width - 1) - low);
        beam[low] = key;
        beamCount = Math.min(beamCount + 1, width);
        return low;
    }

    /** Converts float bits to an int with the same sort order. The conversion is its own inverse. */
    @HotPath
    private static int sortable(int bits) {
        return bits ^ (bits >> (Integer.SIZE - 1) >>> 1);
    }

    private void reset(int bound, int width) {
        for (int i = 0; i < touchedCount; i++) {
            visited[touched[i] >>> 6] = 0;
        }
        touchedCount = 0;
        beamCount = 0;
        int words = (bound >>> 6) + 1;
        if (visited.length < words) {
            visited = new long[Math.max(words, 2 * visited.length)];
        }
        if (beam.length < width) {
            beam = new long[width];
        }
    }

    private void growTouched() {
        touched = Arrays.copyOf(touched, 2 * touched.length);
    }

    /** Returns the number of results of the last search. */
    @HotPath
    int found() {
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
        return Float.intBitsToFloat(sortable((int) (beam[i] >>> 32)));
    }

    /** Exposes the prefetched data so that the JIT cannot eliminate the loads. */
    int ahead() {
        return ahead;
    }

    @Override
    public void close() {
        arena.close();
    }
}
