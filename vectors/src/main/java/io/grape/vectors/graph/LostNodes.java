package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * The live nodes that a graph search may miss after a crash. Searches score them directly until they are reinserted.
 * Immutable.
 */
public final class LostNodes {
    static final LostNodes NONE = new LostNodes(new int[0], new long[0], 0);

    private final int[] nodes;
    private final long[] bits;
    private final int first;

    /**
     * Creates a set.
     *
     * @param nodes node ids in ascending order
     * @param bits the same nodes as a bit set
     */
    LostNodes(int[] nodes, long[] bits) {
        this(nodes, bits, 0);
    }

    private LostNodes(int[] nodes, long[] bits, int first) {
        this.nodes = nodes;
        this.bits = bits;
        this.first = first;
    }

    /** Returns this set without the given number of leading nodes. */
    LostNodes without(int found) {
        return found == count() ? NONE : new LostNodes(nodes, bits, first + found);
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
