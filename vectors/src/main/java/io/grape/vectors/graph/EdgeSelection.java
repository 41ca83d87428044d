package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.util.Arrays;

/**
 * Selects a diverse set of near neighbors for a base node.
 *
 * <p>Candidates are considered nearest first, and a candidate is pruned if it is closer to a selected neighbor than
 * to the base node. This is the HNSW heuristic (Malkov and Yashunin, Algorithm 4), or RobustPrune with alpha 1
 * (DiskANN, section 2.3). Only one duplicate of the base vector counts as diverse, and ties do not prune, so every
 * duplicate keeps edges to other vectors.
 *
 * <p>Not thread-safe. The caller must hold a reader pin.
 */
final class EdgeSelection {
    /** Ciura, "Best increments for the average case of Shellsort", 2001. */
    private static final int[] GAPS = {701, 301, 132, 57, 23, 10, 4, 1};

    private final RowVectors rows;
    private final int strideBytes;
    private long ownAddress;
    private float ownScale;
    private int[] nodes = new int[64];
    /** Cached vector addresses of the candidates; a lookup costs as much as a distance computation. */
    private long[] addresses = new long[64];

    private float[] scales = new float[64];
    private long[] order = new long[64];
    private int count;
    private final int[] chosen = new int[NodeLayout.DEGREE];
    private final int[] chosenCandidates = new int[NodeLayout.DEGREE];
    private int chosenCount;
    /** Number of selected neighbors that passed the diversity check. */
    private int diverseCount;

    EdgeSelection(RowVectors rows) {
        this.rows = rows;
        this.strideBytes = rows.strideBytes();
    }

    /** Clears the candidates and sets the base node. */
    @HotPath
    void begin(int node) {
        count = 0;
        chosenCount = 0;
        diverseCount = 0;
        ownAddress = rows.address(node);
        ownScale = rows.scale(node);
    }

    /** Adds a candidate, which must differ from the base node and from all earlier candidates. */
    @HotPath
    void add(int node) {
        if (count == nodes.length) {
            grow();
        }
        long address = rows.address(node);
        float scale = rows.scale(node);
        float distance = RowDistance.squared(ownAddress, ownScale, address, scale, strideBytes);
        // Non-negative floats have the same order as their bit patterns.
        order[count] = (long) Float.floatToRawIntBits(distance) << 32 | count;
        nodes[count] = node;
        addresses[count] = address;
        scales[count++] = scale;
    }

    /** Returns candidate {@code i} in insertion order. */
    @HotPath
    int candidate(int i) {
        return nodes[i];
    }

    /** Returns the number of candidates. */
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

    /** Selects up to {@link NodeLayout#DEGREE} diverse candidates. */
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

    /** Uses Shellsort because the JDK's sort can allocate for more than a few dozen elements. */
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

    /**
     * Fills the remaining slots with the nearest pruned candidates ({@code keepPrunedConnections} in HNSW). Call
     * after {@link #select}.
     */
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

    /** Returns the number of diverse neighbors, which come first in the selection. */
    @HotPath
    int diverseCount() {
        return diverseCount;
    }

    /** Returns selected neighbor {@code i}. The diverse and the pruned neighbors are each ordered nearest first. */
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

    /** Selects a node regardless of diversity. Returns false if the selection is full. */
    @HotPath
    boolean force(int node) {
        if (chosenCount == NodeLayout.DEGREE) {
            return false;
        }
        chosen[chosenCount++] = node;
        return true;
    }

    /** Replaces selected neighbor {@code i}. */
    @HotPath
    void replace(int i, int node) {
        chosen[i] = node;
    }
}
