package io.grape.vectors.graph;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the work done on a graph since it was opened. Thread-safe. */
public final class GraphCounters {
    private final AtomicLong searches = new AtomicLong();
    private final AtomicLong refreshes = new AtomicLong();
    private final AtomicLong maintained = new AtomicLong();
    private final AtomicLong remapped = new AtomicLong();

    GraphCounters() {}

    /** Returns the number of searches for a node's neighbors: one per insertion, including those made as a repair. */
    public long insertions() {
        return searches.get();
    }

    /** Returns the number of further searches, which gave an outlier new neighbors because the graph had grown. */
    public long refreshes() {
        return refreshes.get();
    }

    /** Returns the number of times that verification, consolidation or remapping has processed a node. */
    public long maintainedNodes() {
        return maintained.get();
    }

    /** Returns the number of nodes taken over from the graph of a compacted store. */
    public long remappedNodes() {
        return remapped.get();
    }

    void addInsertion() {
        searches.incrementAndGet();
    }

    void addRefresh() {
        refreshes.incrementAndGet();
    }

    void addMaintained(int count) {
        maintained.addAndGet(count);
    }

    void addRemapped(int count) {
        remapped.addAndGet(count);
    }
}
