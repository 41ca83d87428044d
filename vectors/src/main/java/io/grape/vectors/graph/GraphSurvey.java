package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import java.util.Arrays;

/**
 * Crash recovery pass that finds the live nodes that searches may no longer reach.
 *
 * <p>Neighbor lists can be ahead of the recovered state in three ways:
 *
 * <ul>
 *   <li>Edges to nodes inserted after the checkpoint have displaced other edges. This pass drops the new edges.
 *   <li>Consolidation removed deleted nodes that are live in the recovered state.
 *   <li>Insertion skipped deleted rows that are live in the recovered state.
 * </ul>
 *
 * <p>A live node is reported if there is no path to it from an entry point, if its list is empty, or if it lost more
 * than a third of its edges and so routes searches poorly.
 *
 * <p>Makes one sequential and one breadth-first pass, each reading 128 bytes per node. Runs once, before any search,
 * on a thread holding a reader pin.
 */
final class GraphSurvey {
    private static final int DEGREE = NodeLayout.DEGREE;
    private static final int LISTS_AHEAD = 8;

    private final NodeFiles nodes;
    private final long[] bases;
    private final RowVectors rows;
    private final EntryPoints entries;
    private final int end;
    private final long[] damaged;
    private final long[] reached;
    /** Buffer for bulk reads of a list; per-slot reads are slow before JIT compilation. */
    private final int[] slots = new int[DEGREE];

    private int[] queue = new int[1 << 10];
    private int queued;
    private int linked;
    private int ahead;

    /**
     * Creates a check.
     *
     * @param end exclusive upper bound on the recovered node ids
     */
    GraphSurvey(NodeFiles nodes, RowVectors rows, EntryPoints entries, int end) {
        this.nodes = nodes;
        this.bases = nodes.basesAcquire();
        this.rows = rows;
        this.entries = entries;
        this.end = end;
        this.damaged = new long[(end >>> 6) + 1];
        this.reached = new long[(end >>> 6) + 1];
    }

    /** Drops edges to unrecovered nodes, rebuilds the in-degrees, and returns the nodes that need reinsertion. */
    LostNodes run() {
        for (int node = 0; node < end; node++) {
            look(node);
        }
        replaceEntries();
        for (int i = 0; i < entries.count(); i++) {
            reach(entries.node(i));
        }
        for (int i = 0; i < queued; i++) {
            follow(i);
        }
        return lost();
    }

    /** Returns the number of nodes with at least one neighbor. */
    int linked() {
        return linked;
    }

    private void look(int node) {
        long links = nodes.linksAddress(bases, node);
        int kept = 0;
        int dropped = 0;
        read(links);
        for (int slot = 0; slot < DEGREE; slot++) {
            int neighbour = slots[slot] - 1;
            if (neighbour >= 0 && neighbour < end) {
                nodes.countInEdge(neighbour);
                kept++;
            } else if (neighbour != -1) {
                AddressSpace.ALL.set(NodeFiles.INT, links + ((long) slot << 2), 0);
                dropped++;
            }
        }
        linked += kept > 0 ? 1 : 0;
        if (kept == 0 || 2 * dropped > kept) {
            damaged[node >>> 6] |= 1L << node;
        }
    }

    /**
     * Replaces entry points that have no neighbors. If the graph has no edges, keeps only one entry point; otherwise
     * new nodes would connect to the entry points instead of each other, and become unreachable when those are
     * replaced.
     */
    private void replaceEntries() {
        if (linked == 0) {
            entries.restore(new int[] {entries.node(0)}, end, entries.offered());
            return;
        }
        for (int i = 0; i < entries.count(); i++) {
            int node = entries.node(i);
            while (isEmpty(node)) {
                node = node + 1 < end ? node + 1 : 0;
            }
            entries.replace(i, node);
        }
    }

    private boolean isEmpty(int node) {
        read(nodes.linksAddress(bases, node));
        for (int slot : slots) {
            if (slot != 0) {
                return false;
            }
        }
        return true;
    }

    private void read(long links) {
        NodeFiles.neighbours(AddressSpace.ALL, links, slots);
    }

    private void reach(int node) {
        long word = reached[node >>> 6];
        if ((word & 1L << node) == 0) {
            reached[node >>> 6] = word | 1L << node;
            if (queued == queue.length) {
                queue = Arrays.copyOf(queue, 2 * queued);
            }
            queue[queued++] = node;
        }
    }

    private void follow(int place) {
        if (place + LISTS_AHEAD < queued) {
            long later = nodes.linksAddress(bases, queue[place + LISTS_AHEAD]);
            ahead += AddressSpace.ALL.get(NodeFiles.INT, later)
                    + AddressSpace.ALL.get(NodeFiles.INT, later + NodeLayout.LINE_BYTES);
        }
        read(nodes.linksAddress(bases, queue[place]));
        for (int slot : slots) {
            if (slot != 0) {
                reach(slot - 1);
            }
        }
    }

    private LostNodes lost() {
        long sequence = rows.sequence();
        long[] bits = new long[damaged.length];
        int[] found = new int[1 << 6];
        int count = 0;
        for (int word = 0; word < bits.length; word++) {
            for (long left = damaged[word] | ~reached[word]; left != 0; left &= left - 1) {
                int node = (word << 6) + Long.numberOfTrailingZeros(left);
                if (node < end && rows.isLiveAt(node, sequence)) {
                    bits[word] |= Long.lowestOneBit(left);
                    found = count == found.length ? Arrays.copyOf(found, 2 * count) : found;
                    found[count++] = node;
                }
            }
        }
        return count == 0 ? LostNodes.NONE : new LostNodes(Arrays.copyOf(found, count), bits);
    }

    /** Exposes the prefetched data so that the JIT cannot eliminate the loads. */
    int ahead() {
        return ahead;
    }
}
