package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * Live nodes that a search of the graph may not meet, because a process died while it changed the lists: compared one by one until
 * they are linked again. Immutable; any thread.
 */
public final class LostNodes {
    static final LostNodes NONE = new LostNodes(new int[0], new long[0], 0);

    private final int[] nodes;
    private final long[] bits;
    private final int first;

    /**
     * @param nodes ascending
     * @param bits which nodes those are
     */
    LostNodes(int[] nodes, long[] bits) {
        this(nodes, bits, 0);
    }

    private LostNodes(int[] nodes, long[] bits, int first) {
        this.nodes = nodes;
        this.bits = bits;
        this.first = first;
    }

    /** The same without its first ones. */
    LostNodes without(int found) {
        return found == count() ? NONE : new LostNodes(nodes, bits, first + found);
    }

    /** How many there are. */
    @HotPath
    public int count() {
        return nodes.length - first;
    }

    /** Row {@code i} of them, ascending. */
    @HotPath
    public int row(int i) {
        return nodes[first + i];
    }

    /** Whether a row is one of them. */
    @HotPath
    public boolean contains(int row) {
        return first < nodes.length
                && row >= nodes[first]
                && row >>> 6 < bits.length
                && (bits[row >>> 6] & 1L << row) != 0;
    }
}
