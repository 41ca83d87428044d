package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.util.Arrays;

/**
 * Selects a diverse set of near neighbors for a base node.
 *
 * <p>Candidates are considered nearest first, and a candidate is pruned if it is closer to a selected neighbor than
 * to the base node. This is the HNSW heuristic (Malkov and Yashunin, Algorithm 4), or RobustPrune with alpha 1
 * (DiskANN, section 2.3). Only a few duplicates of the base vector count as diverse, and ties do not prune, so every
 * duplicate keeps edges to other vectors.
 *
 * <p>Not thread-safe. The caller must hold a reader pin.
 */
final class NeighborSelector {
    /** Ciura, "Best increments for the average case of Shellsort", 2001. */
    private static final int[] GAPS = {701, 301, 132, 57, 23, 10, 4, 1};

    /**
     * A new duplicate is linked in both directions with the four newest ones. Keeping those edges keeps all duplicates
     * connected, whereas with one edge each they split into islands.
     */
    private static final int MAX_DUPLICATES = 8;

    /** Holds the base node, followed by the candidates. */
    private final NodeDistances distances;

    private int[] nodes = new int[64];

    private long[] order = new long[64];
    private int count;
    private final int[] selected = new int[NodeLayout.MAX_DEGREE];
    private final int[] selectedCandidates = new int[NodeLayout.MAX_DEGREE];
    private int selectedCount;
    /** Number of selected neighbors that passed the diversity check. */
    private int diverseCount;

    NeighborSelector(NodeDistances distances) {
        this.distances = distances;
    }

    /** Clears the candidates and sets the base node. */
    @HotPath
    void reset(int node) {
        count = 0;
        selectedCount = 0;
        diverseCount = 0;
        distances.clear();
        distances.add(node);
    }

    /** Adds a candidate, which must differ from the base node and from all earlier candidates. */
    @HotPath
    void add(int node) {
        if (count == nodes.length) {
            grow();
        }
        float distance = distances.between(0, distances.add(node));
        // Non-negative floats have the same order as their bit patterns.
        order[count] = (long) Float.floatToRawIntBits(distance) << 32 | count;
        nodes[count++] = node;
    }

    /** Returns candidate {@code i} in insertion order. */
    @HotPath
    int candidate(int i) {
        return nodes[i];
    }

    /** Returns the candidate with the given rank by distance. Call after {@link #select}. */
    @HotPath
    int nearest(int rank) {
        return nodes[(int) order[rank]];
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

    /** Selects up to {@link NodeLayout#MAX_DEGREE} diverse candidates. */
    @HotPath
    void select() {
        select(0);
    }

    /**
     * Gives the same result as {@link #select()} for at most 64 candidates, with fewer comparisons.
     *
     * @param knownDiverse bit set of candidates, in insertion order, of which none prunes another
     */
    @HotPath
    void select(long knownDiverse) {
        sortByDistance();
        selectedCount = 0;
        for (int i = 0; i < count && selectedCount < NodeLayout.MAX_DEGREE; i++) {
            int candidate = (int) order[i];
            float distance = Float.intBitsToFloat((int) (order[i] >>> 32));
            if (isDiverse(candidate, distance, (knownDiverse & 1L << candidate) == 0 ? 0 : knownDiverse)) {
                selectedCandidates[selectedCount] = candidate;
                selected[selectedCount++] = nodes[candidate];
            }
        }
        diverseCount = selectedCount;
    }

    /** Uses Shellsort because the JDK's sort can allocate for more than a few dozen elements. */
    @HotPath
    private void sortByDistance() {
        for (int gap : GAPS) {
            for (int i = gap; i < count; i++) {
                long key = order[i];
                int position = i;
                while (position >= gap && order[position - gap] > key) {
                    order[position] = order[position - gap];
                    position -= gap;
                }
                order[position] = key;
            }
        }
    }

    /**
     * Fills the remaining slots with the nearest pruned candidates ({@code keepPrunedConnections} in HNSW). Call
     * after {@link #select}.
     */
    @HotPath
    void fillWithPruned() {
        int next = 0;
        for (int i = 0; i < count && selectedCount < NodeLayout.MAX_DEGREE; i++) {
            int candidate = (int) order[i];
            if (next < diverseCount && selectedCandidates[next] == candidate) {
                next++;
            } else {
                selected[selectedCount++] = nodes[candidate];
            }
        }
    }

    @HotPath
    private boolean isDiverse(int candidate, float distance, long skipped) {
        if (distance == 0) {
            return selectedCount < MAX_DUPLICATES;
        }

        for (int i = 0; i < selectedCount; i++) {
            if ((skipped & 1L << selectedCandidates[i]) != 0) {
                continue;
            }
            float distanceToSelected = distances.between(1 + candidate, 1 + selectedCandidates[i]);
            if (distanceToSelected < distance) {
                return false;
            }
        }
        return true;
    }

    private void grow() {
        nodes = Arrays.copyOf(nodes, 2 * count);

        order = Arrays.copyOf(order, 2 * count);
    }

    @HotPath
    int selectedCount() {
        return selectedCount;
    }

    /** Returns the number of diverse neighbors, which come first in the selection. */
    @HotPath
    int diverseCount() {
        return diverseCount;
    }

    /** Returns selected neighbor {@code i}. The diverse and the pruned neighbors are each ordered nearest first. */
    @HotPath
    int selected(int i) {
        return selected[i];
    }

    @HotPath
    boolean isSelected(int node) {
        for (int i = 0; i < selectedCount; i++) {
            if (selected[i] == node) {
                return true;
            }
        }
        return false;
    }

    /** Selects a node regardless of diversity. Returns false if the selection is full. */
    @HotPath
    boolean tryAppend(int node) {
        if (selectedCount == NodeLayout.MAX_DEGREE) {
            return false;
        }
        selected[selectedCount++] = node;
        return true;
    }

    /** Replaces selected neighbor {@code i}. */
    @HotPath
    void replace(int i, int node) {
        selected[i] = node;
    }
}
