package io.grape.vectors.graph;

/**
 * Maps the row numbers of a store to those of its compacted copy, which keeps their order. Takes 1.5 bits per row: a bit
 * set of the dropped rows, and their count before each word.
 *
 * <p>One thread records the rows and calls {@link #seal}. Any thread may read a sealed mapping.
 */
public final class RowMapping {
    private final long[] dropped;
    private final int[] droppedBefore;
    private int droppedCount;
    private volatile boolean sealed;

    /** Creates a mapping in which only the first {@code rowCount} rows can be dropped. */
    public RowMapping(int rowCount) {
        this.dropped = new long[Math.ceilDiv(rowCount, Long.SIZE)];
        this.droppedBefore = new int[dropped.length];
    }

    /** Records that a row is not copied. */
    public void drop(int row) {
        dropped[row >>> 6] |= 1L << row;
    }

    /** Declares that all dropped rows are recorded, and the rows between them published in the copy. Idempotent. */
    public void seal() {
        if (!sealed) {
            for (int word = 0; word < dropped.length; word++) {
                droppedBefore[word] = droppedCount;
                droppedCount += Long.bitCount(dropped[word]);
            }
            sealed = true;
        }
    }

    boolean isSealed() {
        return sealed;
    }

    boolean isDropped(int row) {
        return row >>> 6 < dropped.length && (dropped[row >>> 6] & 1L << row) != 0;
    }

    /** Returns the number of copied rows before a row, which is its new number unless it is dropped. */
    int rank(int row) {
        int word = row >>> 6;
        return word < dropped.length
                ? row - droppedBefore[word] - Long.bitCount(dropped[word] & ((1L << row) - 1))
                : row - droppedCount;
    }
}
