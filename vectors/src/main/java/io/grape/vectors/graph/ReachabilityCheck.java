package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.vectors.segment.NativeArray;
import java.lang.foreign.Arena;
import java.util.Arrays;

/**
 * Finds the live nodes that searches may no longer reach after a crash or a {@link GraphRemap}.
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
 * <p>Searches wait for it, so it reads the lists in two sequential passes. The second follows the paths in node order, and queues only the few
 * nodes that are reached after their turn. Runs once, on a thread holding a reader pin.
 */
final class ReachabilityCheck {
    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;

    private final NodeFiles nodes;
    private final long[] bases;
    private final RowVectors rows;
    private final EntryPoints entries;
    private final int end;
    private final long[] degraded;
    private final long[] reached;
    /** Buffer for bulk reads of a list; per-slot reads are slow before JIT compilation. */
    private final int[] slots = new int[MAX_DEGREE];

    private final NativeArray queue;
    private int checked;

    /** The second pass has expanded or queued each reached node below this one. */
    private int swept;

    private int isolatedCount;
    private int queued;
    private int connectedCount;

    /**
     * Creates a check.
     *
     * @param end exclusive upper bound on the recovered node ids
     * @param arena provides scratch memory
     */
    ReachabilityCheck(NodeFiles nodes, RowVectors rows, EntryPoints entries, int end, Arena arena) {
        this.queue = new NativeArray(arena, Integer.BYTES);
        this.nodes = nodes;
        this.bases = nodes.baseAddressesAcquire();
        this.rows = rows;
        this.entries = entries;
        this.end = end;
        this.degraded = new long[(end >>> 6) + 1];
        this.reached = new long[(end >>> 6) + 1];
    }

    /**
     * Visits up to {@code limit} nodes, to drop edges to unrecovered nodes and follow the paths
     * from the entry points. Returns whether the check is complete.
     */
    boolean step(long limit) {
        for (long i = 0; i < limit; i++) {
            if (checked < end) {
                checkNeighbors(checked++);
                if (checked == end) {
                    visitEntries();
                }
            } else if (queued > 0) {
                expand(AddressSpace.ALL.get(NodeFiles.INT, queue.address(--queued)));
            } else if (swept == end) {
                return true;
            } else {
                int node = swept++;
                if ((reached[node >>> 6] & 1L << node) != 0) {
                    expand(node);
                }
            }
        }
        return false;
    }

    private void visitEntries() {
        replaceIsolatedEntries();
        for (int entry = 0; entry < entries.count(); entry++) {
            visit(entries.node(entry));
        }
    }

    /** Has a node reported even if it is reachable. */
    void markDegraded(int node) {
        degraded[node >>> 6] |= 1L << node;
    }

    /** Returns the number of nodes that have a neighbor or were reported by {@link #collectUnreachable}. */
    int nodeCount() {
        return connectedCount + isolatedCount;
    }

    private void checkNeighbors(int node) {
        int retained = 0;
        int dropped = 0;
        readNeighbors(node);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            int neighbor = slots[slot] - 1;
            if (neighbor >= 0 && neighbor < end) {
                retained++;
            } else if (neighbor != -1) {
                nodes.setNeighborRelease(node, slot, -1);
                dropped++;
            }
        }
        connectedCount += retained > 0 ? 1 : 0;
        if (retained == 0 || 2 * dropped > retained) {
            markDegraded(node);
        }
    }

    /**
     * Replaces entry points that have no neighbors. If the graph has no edges, keeps only one entry point; otherwise
     * new nodes would connect to the entry points instead of each other, and become unreachable when those are
     * replaced.
     */
    private void replaceIsolatedEntries() {
        if (connectedCount == 0) {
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
        readNeighbors(node);
        for (int slot : slots) {
            if (slot != 0) {
                return false;
            }
        }
        return true;
    }

    private void readNeighbors(int node) {
        NodeFiles.readNeighbors(nodes.linksAddress(bases, node), slots);
    }

    /** Queues a node that is new and below {@link #swept}. Either alone is unpredictable, so they share a branch. */
    private void visit(int node) {
        long word = reached[node >>> 6];
        reached[node >>> 6] = word | 1L << node;
        if ((((word >>> node) & 1) | ((swept - 1 - node) >>> (Integer.SIZE - 1))) == 0) {
            queue.ensureCapacity(queued + 1);
            AddressSpace.ALL.set(NodeFiles.INT, queue.address(queued++), node);
        }
    }

    private void expand(int node) {
        readNeighbors(node);
        for (int slot : slots) {
            if (slot != 0) {
                visit(slot - 1);
            }
        }
    }

    /** Returns the nodes that need reinsertion. Call once, when the check is complete. */
    UnreachableNodes collectUnreachable() {
        long sequence = rows.sequence();
        long[] bits = new long[degraded.length];
        int[] unreachable = new int[1 << 6];
        int count = 0;
        for (int word = 0; word < bits.length; word++) {
            for (long remainingBits = degraded[word] | ~reached[word];
                    remainingBits != 0;
                    remainingBits &= remainingBits - 1) {
                int node = (word << 6) + Long.numberOfTrailingZeros(remainingBits);
                if (node < end && rows.isLiveAt(node, sequence)) {
                    bits[word] |= Long.lowestOneBit(remainingBits);
                    unreachable = count == unreachable.length ? Arrays.copyOf(unreachable, 2 * count) : unreachable;
                    isolatedCount += isEmpty(node) ? 1 : 0;
                    unreachable[count++] = node;
                }
            }
        }
        return count == 0 ? UnreachableNodes.NONE : new UnreachableNodes(Arrays.copyOf(unreachable, count), bits);
    }
}
