package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.lang.foreign.Arena;
import java.util.Arrays;

/**
 * Best-first search through the graph by estimated distances: expands the nearest node of the beam not yet expanded,
 * until there is none, or none worth it.
 *
 * <p>Each node is scored once. Owned by one thread, which must be pinned while it runs (a linker needs no pin).
 * Allocates only when graph or beam have grown.
 */
final class BeamSearch implements AutoCloseable {
    private static final int DEGREE = NodeLayout.DEGREE;
    /** No node is passed over. */
    static final int ALL = -1;

    private static final int EXPANDED = 1;
    /** Places of the beam that are looked at for the next node to expand. */
    private static final int PLACES_AHEAD = 4;

    /** Standard errors by which the estimate of a node that is not near exceeds a distance. */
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
     * Estimate, node and whether it is expanded, in one number that sorts by the estimate. Of equal ones the newest
     * node comes first: among many equal vectors that leads to the lists that have room.
     */
    private long[] beam = {};

    private int beamCount;
    private int searchBound;
    private int searchWidth;
    private int anchor = 1;
    private int least = 1;
    private float factor = Float.POSITIVE_INFINITY;
    /** All places before it are expanded. */
    private int cursor;

    private int ahead;

    /** @param byProducts whether an estimate is a negated inner product with an {@linkplain RowVectors#areInverted inverted} row, and no distance */
    BeamSearch(NodeFiles nodes, boolean byProducts) {
        this.nodes = nodes;
        this.byProducts = byProducts;
        this.scan = new CodeScan(nodes, arena, byProducts);
        this.vector = new float[nodes.layout().paddedDimension()];
    }

    /** Scratch of the padded dimension: fill it with the vector and zeros, then call {@link #prepare}. */
    float[] vector() {
        return vector;
    }

    /** Makes what {@link #vector} holds the query, after moving it into the graph's space. */
    @HotPath
    void prepare(QuerySpace space) {
        space.enter(vector);
        scan.prepare(vector);
    }

    /**
     * Has the next searches end where the next node is so far away that nothing near is expected behind it: farther than the n-th
     * nearest by a factor (distance-adaptive beam search; Al-Jazzazi et al., arXiv 2505.15636). Where the neighbours of a query lie close together
     * compared to what else there is, that is soon.
     *
     * @param place n
     */
    @HotPath
    void lookUpTo(int place, int width, DistanceGrowth growth) {
        anchor = place;
        // Products do not grow as distances do.
        least = byProducts ? width : DistanceGrowth.least(width, place);
        factor = growth.factor(width, place);
    }

    /**
     * Searches.
     *
     * @param bound nodes from this number on are ignored
     * @param width how many nodes the beam holds
     * @param without a node that is passed over as if it were not there, or {@link #ALL}
     * @return nodes found, nearest first by their estimates; see {@link #node}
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
        // The group of a far cluster is that of the nearest head, which need not be one with a large product.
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

    /** Estimates that do not differ by more than they err say nothing. */
    @HotPath
    private boolean isFar(float estimate, float near) {
        return estimate > near * factor && estimate > near + scan.error();
    }

    /** Whether the last search ended before every node of the beam was expanded. */
    @HotPath
    boolean endedEarly() {
        return cursor < beamCount;
    }

    /**
     * Offers all entries: those far away cost a comparison, and what no edge leads to from the nearest one, as may happen
     * among clusters, is found from another.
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

    /** Offers the entries of the groups whose heads are nearest. */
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

    /** Makes an entry a candidate unless it was met, or is not to be seen. */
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

    /** Puts candidates into the beam that are near enough; returns the first place taken, or the width. */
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

    /** See {@link GraphSearcher#keepNear}; the beam stays as it is. */
    @HotPath
    int keepNear(int[] some, int count, float threshold) {
        int kept = 0;
        for (int first = 0; first < count; first += DEGREE) {
            int gathered = Math.min(DEGREE, count - first);
            System.arraycopy(some, first, candidates, 0, gathered);
            int left = scan.scan(candidates, gathered, threshold, estimates);
            for (int i = 0; i < left; i++) {
                some[kept] = candidates[i];
                // What cannot be compared is kept.
                kept += estimates[i] - ERRORS * scan.error(i) > threshold ? 0 : 1;
            }
        }
        return kept;
    }

    /** What a node must be nearer than to enter the beam. */
    @HotPath
    private float threshold(int width) {
        return beamCount == width ? estimate(width - 1) : Float.POSITIVE_INFINITY;
    }

    /**
     * Reads the list of the node that comes next unless a nearer one is found now, so that it is fetched beside the codes of the
     * candidates.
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

    /** Gathers the neighbours that were not met yet. */
    @HotPath
    private int collect(int node, int bound) {
        if (touchedCount + DEGREE > touched.length) {
            growTouched();
        }
        NodeFiles.neighbours(AddressSpace.ALL, nodes.linksAddress(nodes.basesAcquire(), node), slots);
        int count = 0;
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = slots[slot] - 1;
            // An empty slot is -1, which is no unsigned number below the bound.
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

    /** Puts a node into the beam by its estimate; returns its place, or the width if it found none. */
    @HotPath
    private int offer(int node, float estimate, int width) {
        int bits = Float.floatToRawIntBits(byProducts ? estimate : Math.max(0, estimate));
        long key = (long) sortable(bits) << 32 | (long) (Integer.MAX_VALUE - node) << 1;
        if (beamCount == width && key >= beam[width - 1]) {
            return width;
        }
        // Halves without a branch that depends on what is found: it would be mispredicted every other time.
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

    /** Turns the bits of a float into a number that sorts as the float does, and back. */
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

    /** Nodes that the last search found. */
    @HotPath
    int found() {
        return beamCount;
    }

    /** Node {@code i} of the beam. */
    @HotPath
    int node(int i) {
        return Integer.MAX_VALUE - ((int) beam[i] >>> 1);
    }

    /** Its estimated squared distance. */
    @HotPath
    float estimate(int i) {
        return Float.intBitsToFloat(sortable((int) (beam[i] >>> 32)));
    }

    /** What was read ahead, so that reading it is not left out. */
    int ahead() {
        return ahead;
    }

    @Override
    public void close() {
        arena.close();
    }
}
