package io.grape.durability.checkpoint;

/** Detects from periodic samples that a large load has been indexed, even if lighter writes continue. Not thread-safe. */
final class LoadTracker {
    static final long LARGE_LOAD_ROWS = 10_000;

    /** A load has ended once indexing keeps up with the writes at a rate this many times below its peak. */
    private static final int SLOWDOWN_AT_END = 4;

    private long loadRows;
    private long peakRows;

    /** Records the rows that were indexed in one period and those that remain, and returns whether that ends a large load. */
    boolean endsWith(long indexedRows, long backlogRows) {
        loadRows += indexedRows;
        peakRows = Math.max(peakRows, indexedRows);
        boolean keepsUp = backlogRows <= indexedRows;
        boolean hasEnded = loadRows >= LARGE_LOAD_ROWS && keepsUp && indexedRows <= peakRows / SLOWDOWN_AT_END;
        if (hasEnded) {
            reset();
        }
        return hasEnded;
    }

    void reset() {
        loadRows = 0;
        peakRows = 0;
    }
}
