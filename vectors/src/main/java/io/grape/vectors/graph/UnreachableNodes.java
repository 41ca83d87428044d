package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * The live nodes that a graph search may miss after a crash. Searches score them directly until they are reinserted.
 * Immutable.
 */
public final class UnreachableNodes {
    static final UnreachableNodes NONE = new UnreachableNodes(new int[0], new long[0], 0);

    private final int[] nodes;
    private final long[] bits;
    private final int first;

    /**
     * Creates a set.
     *
     * @param nodes node ids in ascending order
     * @param bits the same nodes as a bit set
     */
    UnreachableNodes(int[] nodes, long[] bits) {
        this(nodes, bits, 0);
    }

    private UnreachableNodes(int[] nodes, long[] bits, int first) {
        this.nodes = nodes;
        this.bits = bits;
        this.first = first;
    }

    /** Returns this set without the given number of leading nodes. */
    UnreachableNodes skip(int skipCount) {
        return skipCount == count() ? NONE : new UnreachableNodes(nodes, bits, first + skipCount);
    }

    /** Returns the number of nodes. */
    @HotPath
    public int count() {
        return nodes.length - first;
    }

    /** Returns the {@code i}-th row in ascending order. */
    @HotPath
    public int row(int i) {
        return nodes[first + i];
    }

    /** Returns whether the set contains the row. */
    @HotPath
    public boolean contains(int row) {
        return first < nodes.length
                && row >= nodes[first]
                && row >>> 6 < bits.length
                && (bits[row >>> 6] & 1L << row) != 0;
    }
}
