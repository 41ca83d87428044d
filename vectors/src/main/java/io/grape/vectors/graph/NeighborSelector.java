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

    /** Each key is a distance from the base node, followed by the index of a candidate. */
    private long[] order = new long[64];

    /** The members of {@link #distances} that are yet to be selected or pruned, nearest first. */
    private int[] pending = new int[64];

    private float[] pendingDistances = new float[64];
    private int[] others = new int[64];
    private float[] computed = new float[64];

    /** The selected members that were known to be diverse, and so have not been compared with the later ones. */
    private final int[] uncompared = new int[NodeLayout.MAX_DEGREE];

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
        pending[count] = distances.add(node);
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

    /** Selects up to {@link NodeLayout#MAX_DEGREE} diverse candidates. Call it once after each {@link #reset}. */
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
        rankCandidates();
        selectedCount = 0;
        int uncomparedCount = 0;
        for (int next = 0, end = count; next < end && selectedCount < NodeLayout.MAX_DEGREE; next++) {
            int member = pending[next];
            float distance = pendingDistances[next];
            if (distance == 0 && selectedCount >= MAX_DUPLICATES) {
                continue;
            }
            if ((knownDiverse & 1L << (member - 1)) != 0) {
                uncompared[uncomparedCount++] = member;
            } else if (isPrunedBy(uncomparedCount, member, distance)) {
                continue;
            } else {
                end = pruneBy(member, next + 1, end);
            }
            selectedCandidates[selectedCount] = member - 1;
            selected[selectedCount++] = nodes[member - 1];
        }
        diverseCount = selectedCount;
    }

    @HotPath
    private void rankCandidates() {
        distances.prefetch(0);
        distances.from(0, pending, count, computed);
        for (int i = 0; i < count; i++) {
            // Non-negative floats have the same order as their bit patterns.
            order[i] = (long) Float.floatToRawIntBits(computed[i]) << 32 | i;
        }
        sortByDistance();
        for (int i = 0; i < count; i++) {
            pending[i] = (int) order[i] + 1;
            pendingDistances[i] = Float.intBitsToFloat((int) (order[i] >>> 32));
        }
    }

    @HotPath
    private boolean isPrunedBy(int uncomparedCount, int member, float distance) {
        distances.from(member, uncompared, uncomparedCount, computed);
        for (int i = 0; i < uncomparedCount; i++) {
            if (computed[i] < distance) {
                return true;
            }
        }
        return false;
    }

    /** Removes the pending members in a range that are closer to a selected one than to the base node. Returns the new end. */
    @HotPath
    private int pruneBy(int member, int from, int end) {
        System.arraycopy(pending, from, others, 0, end - from);
        distances.from(member, others, end - from, computed);
        int kept = from;
        for (int i = from; i < end; i++) {
            pending[kept] = pending[i];
            pendingDistances[kept] = pendingDistances[i];
            kept += computed[i - from] < pendingDistances[i] ? 0 : 1;
        }
        return kept;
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

    private void grow() {
        nodes = Arrays.copyOf(nodes, 2 * count);
        pending = Arrays.copyOf(pending, 2 * count);
        order = new long[2 * count];
        pendingDistances = new float[2 * count];
        others = new int[2 * count];
        computed = new float[2 * count];
    }

    /** Returns a bit for each of the first 64 candidates, in insertion order, that is set if it passed the diversity check. */
    @HotPath
    long diverseCandidates() {
        long bits = 0;
        for (int i = 0; i < diverseCount; i++) {
            bits |= selectedCandidates[i] < Long.SIZE ? 1L << selectedCandidates[i] : 0;
        }
        return bits;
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
