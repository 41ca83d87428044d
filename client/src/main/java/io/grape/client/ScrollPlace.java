package io.grape.client;

import io.grape.platform.HotPath;

/**
 * The mutable position of a {@link GroupCallbacks#scroll}. Use the same instance for all pages of a scroll.
 *
 * <p>Not thread-safe. The polling thread updates the offset before each page's callback, so do not access it while a
 * page is in flight.
 */
public final class ScrollPlace {
    private boolean isStart = true;
    private boolean isAtEnd;
    private long moment = -1;
    private long index;
    private long afterMost;
    private long afterLeast;

    /** Creates an offset positioned before the first point. */
    public ScrollPlace() {}

    /**
     * Rewinds to the start. The next page is read from a new snapshot.
     *
     * @return this offset
     */
    public ScrollPlace reset() {
        isStart = true;
        isAtEnd = false;
        moment = -1;
        return this;
    }

    /** Returns whether the last page has been read. */
    public boolean isAtEnd() {
        return isAtEnd;
    }

    /** Advances past a page without moving the page's cursor. */
    @HotPath
    void pass(PointCursor page) {
        if (isStart) {
            index = page.index();
        }
        isStart = false;
        isAtEnd = !page.moreFollow();
        moment = page.moment();
        if (page.count() > 0) {
            afterMost = page.lastIdMost();
            afterLeast = page.lastId();
        }
    }

    @HotPath
    boolean isStart() {
        return isStart;
    }

    @HotPath
    long moment() {
        return moment;
    }

    @HotPath
    long index() {
        return index;
    }

    @HotPath
    long afterMost() {
        return afterMost;
    }

    @HotPath
    long afterLeast() {
        return afterLeast;
    }
}
