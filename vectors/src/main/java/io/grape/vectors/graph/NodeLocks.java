package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.util.concurrent.atomic.AtomicIntegerArray;

/** Striped spin locks that guard neighbor lists. Only inserters acquire them, and hold them for microseconds. */
final class NodeLocks {
    private static final int STRIPES = 1 << 12;
    private static final int SPACING = 4;

    private final AtomicIntegerArray locked = new AtomicIntegerArray(STRIPES * SPACING);

    @HotPath
    void lock(int node) {
        int stripe = stripe(node);
        while (!locked.compareAndSet(stripe, 0, 1)) {
            Thread.onSpinWait();
        }
    }

    @HotPath
    void unlock(int node) {
        locked.setRelease(stripe(node), 0);
    }

    private static int stripe(int node) {
        return ((node * 0x9E3779B9) >>> 20) * SPACING;
    }
}
