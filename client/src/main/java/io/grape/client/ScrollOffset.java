package io.grape.client;

import io.grape.platform.HotPath;

/**
 * The mutable position of a {@link GroupCallbacks#scroll}. Use the same instance for all pages of a scroll.
 *
 * <p>Not thread-safe. The polling thread updates the offset before each page's callback, so do not access it while a
 * page is in flight.
 */
public final class ScrollOffset {
    private boolean isStart = true;
    private boolean isAtEnd;
    private long snapshotSequence = -1;
    private long index;
    private long afterIdHigh;
    private long afterIdLow;

    /** Creates an offset positioned before the first point. */
    public ScrollOffset() {}

    /**
     * Rewinds to the start. The next page is read from a new snapshot.
     *
     * @return this offset
     */
    public ScrollOffset reset() {
        isStart = true;
        isAtEnd = false;
        snapshotSequence = -1;
        return this;
    }

    /** Returns whether the last page has been read. */
    public boolean isAtEnd() {
        return isAtEnd;
    }

    /** Advances past a page without moving the page's cursor. */
    @HotPath
    void advancePast(PointCursor page) {
        if (isStart) {
            index = page.index();
        }
        isStart = false;
        isAtEnd = !page.hasMorePages();
        snapshotSequence = page.snapshotSequence();
        if (page.count() > 0) {
            afterIdHigh = page.lastIdHigh();
            afterIdLow = page.lastId();
        }
    }

    @HotPath
    boolean isStart() {
        return isStart;
    }

    @HotPath
    long snapshotSequence() {
        return snapshotSequence;
    }

    @HotPath
    long index() {
        return index;
    }

    @HotPath
    long afterIdHigh() {
        return afterIdHigh;
    }

    @HotPath
    long afterIdLow() {
        return afterIdLow;
    }
}
