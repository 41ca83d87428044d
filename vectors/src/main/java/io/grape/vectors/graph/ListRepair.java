package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.util.function.IntUnaryOperator;

/**
 * Computes what becomes of a neighbor list when some nodes leave the graph. An edge to such a node is redirected to one
 * of that node's own neighbors, so it keeps its direction and roughly its length. The other edges are not pruned again,
 * as in IP-DiskANN (Xu et al., arXiv 2502.13826).
 *
 * <p>Not thread-safe. The caller must hold a reader pin for each graph.
 */
final class ListRepair {
    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;

    /** Number of the nearest candidates for an edge that are checked for diversity. */
    private static final int MAX_ATTEMPTS = 4;

    /** An evictable edge is soon replaced, so it does not repay comparing more candidates. */
    private static final int EVICTABLE_CANDIDATES = 16;

    private final NodeFiles source;
    private final IntUnaryOperator mapping;

    /** Holds the base node, followed by neighbors and candidates. */
    private final NodeDistances distances;

    private final int[] before = new int[MAX_DEGREE];
    private final int[] after = new int[MAX_DEGREE];
    private final int[] candidates = new int[MAX_DEGREE];
    private final int[] candidateMembers = new int[MAX_DEGREE];
    private final float[] candidateDistances = new float[MAX_DEGREE];
    private final int[] members = new int[MAX_DEGREE];
    private final float[] lengths = new float[MAX_DEGREE];
    private int evictableSlots;
    private int lostSlots;
    private int keptCount;

    /**
     * @param source the graph whose lists are read; they may change meanwhile
     * @param mapping gives the new id of a node of the source, or -1 if it leaves the graph or the id is invalid
     * @param distances compares nodes by their new ids
     */
    ListRepair(NodeFiles source, IntUnaryOperator mapping, NodeDistances distances) {
        this.source = source;
        this.mapping = mapping;
        this.distances = distances;
    }

    /** Computes the list of a node, given its id in the source and its new id. */
    @HotPath
    void compute(int sourceNode, int node) {
        long links = source.linksAddress(sourceNode);
        evictableSlots = 0;
        lostSlots = 0;
        keptCount = 0;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            before[slot] = source.neighbor(links, slot);
            after[slot] = before[slot] < 0 ? -1 : mapping.applyAsInt(before[slot]);
            members[slot] = 0;
            evictableSlots |= NodeFiles.isEvictable(links, slot) ? 1 << slot : 0;
            lostSlots |= before[slot] >= 0 && after[slot] < 0 ? 1 << slot : 0;
            keptCount += after[slot] >= 0 ? 1 : 0;
        }
        distances.clear();
        distances.add(node);
        for (int remaining = lostSlots; remaining != 0; remaining &= remaining - 1) {
            int slot = Integer.numberOfTrailingZeros(remaining);
            redirect(
                    slot, collectCandidates(before[slot], node, isEvictable(slot) ? EVICTABLE_CANDIDATES : MAX_DEGREE));
        }
    }

    /** Collects the remaining neighbors of a lost node that are not yet in the list, and returns their number. */
    @HotPath
    private int collectCandidates(int lost, int node, int limit) {
        long links = source.linksAddress(lost);
        int count = 0;
        for (int slot = 0; slot < MAX_DEGREE && count < limit; slot++) {
            int neighbor = source.neighbor(links, slot);
            int candidate = neighbor < 0 ? -1 : mapping.applyAsInt(neighbor);
            if (candidate >= 0 && candidate != node && !contains(candidate)) {
                candidates[count++] = candidate;
            }
        }
        return count;
    }

    /** Fills a slot with the nearest diverse candidate, or else with an evictable edge to the nearest one. */
    @HotPath
    private void redirect(int slot, int count) {
        if (count == 0) {
            return;
        }
        for (int i = 0; i < count; i++) {
            candidateMembers[i] = distances.add(candidates[i]);
        }
        distances.prefetch(candidateMembers[0]);
        distances.from(0, candidateMembers, count, candidateDistances);
        int nearest = nearestCandidate(count);
        for (int attempt = 0; attempt < Math.min(count, MAX_ATTEMPTS) && !isEvictable(slot); attempt++) {
            int next = nearestCandidate(count);
            if (isDiverse(candidateMembers[next], candidateDistances[next])) {
                after[slot] = candidates[next];
                return;
            }
            candidateDistances[next] = Float.POSITIVE_INFINITY;
        }
        after[slot] = candidates[nearest];
        evictableSlots |= 1 << slot;
    }

    @HotPath
    private int nearestCandidate(int count) {
        int nearest = 0;
        for (int i = 1; i < count; i++) {
            nearest = candidateDistances[i] < candidateDistances[nearest] ? i : nearest;
        }
        return nearest;
    }

    /** Applies the rule of {@link NeighborSelector} to one candidate. */
    @HotPath
    private boolean isDiverse(int member, float distance) {
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            if (after[slot] < 0 || isEvictable(slot)) {
                continue;
            }
            if (members[slot] == 0) {
                members[slot] = distances.add(after[slot]);
                lengths[slot] = distances.between(0, members[slot]);
            }
            if (lengths[slot] <= distance && (distance == 0 || distances.between(member, members[slot]) < distance)) {
                return false;
            }
        }
        return true;
    }

    @HotPath
    private boolean contains(int node) {
        for (int neighbor : after) {
            if (neighbor == node) {
                return true;
            }
        }
        return false;
    }

    /** Returns a bit set of the slots whose neighbors leave the graph. */
    int lostSlots() {
        return lostSlots;
    }

    /** Returns whether most neighbors leave the graph, so that only a search can find good replacements. */
    boolean needsReinsertion() {
        return Integer.bitCount(lostSlots) > keptCount;
    }

    /** Returns the neighbor that a slot had in the source, or -1. */
    int before(int slot) {
        return before[slot];
    }

    /** Returns the new neighbor in a slot, or -1. */
    int after(int slot) {
        return after[slot];
    }

    boolean isEvictable(int slot) {
        return (evictableSlots & 1 << slot) != 0;
    }
}
