package io.grape.client;

import io.grape.platform.HotPath;

/**
 * Where a scroll of {@link GroupCallbacks} stands; one for a scroll, used for all of its pages. Changed on the polling thread before
 * the callback of each page, and read when the next one is asked for.
 */
public final class ScrollPlace {
    private boolean isStart = true;
    private boolean isAtEnd;
    private long moment = -1;
    private long index;
    private long afterMost;
    private long afterLeast;

    /** Stands before the lowest id. */
    public ScrollPlace() {}

    /** Goes back to before the lowest id; the next page is of a new moment. */
    public ScrollPlace reset() {
        isStart = true;
        isAtEnd = false;
        moment = -1;
        return this;
    }

    /** Returns whether the last page was read. */
    public boolean isAtEnd() {
        return isAtEnd;
    }

    /** Goes behind a page, whose cursor stands at its beginning and does so again afterwards. */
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
