package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.util.Arrays;

/**
 * Chooses edges of a node: near nodes that lie in different directions.
 *
 * <p>Nearest first, a candidate is dropped if a chosen one is nearer to it than the node is: RobustPrune (DiskANN,
 * section 2.3) with alpha 1, which is the heuristic of HNSW (Malkov and Yashunin, Algorithm 4). A larger alpha was
 * measured to cost recall at a fixed degree. Of vectors equal to the node's own one is chosen, and what is as far from
 * that one as from the node is not dropped for it, so that every copy has ways out. One thread, which is pinned.
 */
final class EdgeSelection {
    /** Ciura, "Best increments for the average case of Shellsort", 2001. */
    private static final int[] GAPS = {701, 301, 132, 57, 23, 10, 4, 1};

    private final RowVectors rows;
    private final int strideBytes;
    private long ownAddress;
    private float ownScale;
    private int[] nodes = new int[64];
    /** Where the candidates' vectors are, as looking that up takes as long as comparing them. */
    private long[] addresses = new long[64];

    private float[] scales = new float[64];
    private long[] order = new long[64];
    private int count;
    private final int[] chosen = new int[NodeLayout.DEGREE];
    private final int[] chosenCandidates = new int[NodeLayout.DEGREE];
    private int chosenCount;
    /** Of those chosen, how many are diverse. */
    private int diverseCount;

    EdgeSelection(RowVectors rows) {
        this.rows = rows;
        this.strideBytes = rows.strideBytes();
    }

    /** Forgets all candidates, and takes the node whose edges are to be chosen. */
    @HotPath
    void begin(int node) {
        count = 0;
        chosenCount = 0;
        diverseCount = 0;
        ownAddress = rows.address(node);
        ownScale = rows.scale(node);
    }

    /** Adds a candidate, which must be none of those before, nor the node. */
    @HotPath
    void add(int node) {
        if (count == nodes.length) {
            grow();
        }
        long address = rows.address(node);
        float scale = rows.scale(node);
        float distance = RowDistance.squared(ownAddress, ownScale, address, scale, strideBytes);
        // Non-negative floats sort as their bits do.
        order[count] = (long) Float.floatToRawIntBits(distance) << 32 | count;
        nodes[count] = node;
        addresses[count] = address;
        scales[count++] = scale;
    }

    /** Candidate {@code i}, in the order of adding. */
    @HotPath
    int candidate(int i) {
        return nodes[i];
    }

    /** Candidates added. */
    int count() {
        return count;
    }

    @HotPath
    boolean contains(int node) {
        for (int i = 0; i < count; i++) {
            if (nodes[i] == node) {
                return true;
            }
        }
        return false;
    }

    /** Chooses at most {@link NodeLayout#DEGREE} of the candidates. */
    @HotPath
    void select() {
        sortByDistance();
        chosenCount = 0;
        for (int i = 0; i < count && chosenCount < NodeLayout.DEGREE; i++) {
            int candidate = (int) order[i];
            float distance = Float.intBitsToFloat((int) (order[i] >>> 32));
            if (isDiverse(candidate, distance)) {
                chosenCandidates[chosenCount] = candidate;
                chosen[chosenCount++] = nodes[candidate];
            }
        }
        diverseCount = chosenCount;
    }

    /** Shell's sort; that of the JDK makes small arrays from some dozen elements on. */
    @HotPath
    private void sortByDistance() {
        for (int gap : GAPS) {
            for (int i = gap; i < count; i++) {
                long key = order[i];
                int place = i;
                while (place >= gap && order[place - gap] > key) {
                    order[place] = order[place - gap];
                    place -= gap;
                }
                order[place] = key;
            }
        }
    }

    /** Behind {@link #select}: has the nearest of those that were dropped take what places are left. */
    @HotPath
    void fill() {
        int next = 0;
        for (int i = 0; i < count && chosenCount < NodeLayout.DEGREE; i++) {
            int candidate = (int) order[i];
            if (next < diverseCount && chosenCandidates[next] == candidate) {
                next++;
            } else {
                chosen[chosenCount++] = nodes[candidate];
            }
        }
    }

    @HotPath
    private boolean isDiverse(int candidate, float distance) {
        long address = addresses[candidate];
        float scale = scales[candidate];
        for (int i = 0; i < chosenCount; i++) {
            int other = chosenCandidates[i];
            float between = RowDistance.squared(address, scale, addresses[other], scales[other], strideBytes);
            if (between < distance || (distance == 0 && between == 0)) {
                return false;
            }
        }
        return true;
    }

    private void grow() {
        nodes = Arrays.copyOf(nodes, 2 * count);
        addresses = Arrays.copyOf(addresses, 2 * count);
        scales = Arrays.copyOf(scales, 2 * count);
        order = Arrays.copyOf(order, 2 * count);
    }

    @HotPath
    int chosenCount() {
        return chosenCount;
    }

    /** Of those chosen, how many lie in different directions: they come first. */
    @HotPath
    int diverseCount() {
        return diverseCount;
    }

    /** Chosen node {@code i}, nearest first. */
    @HotPath
    int chosen(int i) {
        return chosen[i];
    }

    @HotPath
    boolean isChosen(int node) {
        for (int i = 0; i < chosenCount; i++) {
            if (chosen[i] == node) {
                return true;
            }
        }
        return false;
    }

    /** Takes a node in although it is not diverse, if there is room. */
    @HotPath
    boolean force(int node) {
        if (chosenCount == NodeLayout.DEGREE) {
            return false;
        }
        chosen[chosenCount++] = node;
        return true;
    }

    /** Puts a node in the place of chosen {@code i}. */
    @HotPath
    void replace(int i, int node) {
        chosen[i] = node;
    }
}
