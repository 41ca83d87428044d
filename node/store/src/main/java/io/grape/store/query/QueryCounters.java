package io.grape.store.query;

import java.util.concurrent.atomic.AtomicLong;

/** The counters of a {@link QueryPool}. Thread-safe. */
public final class QueryCounters {
    final AtomicLong pending = new AtomicLong();
    final AtomicLong pendingLocally = new AtomicLong();
    final AtomicLong helpers = new AtomicLong();
    final AtomicLong searches = new AtomicLong();
    final AtomicLong endedSearches = new AtomicLong();
    final AtomicLong rejected = new AtomicLong();
    final AtomicLong late = new AtomicLong();
    final AtomicLong shed = new AtomicLong();
    final AtomicLong expired = new AtomicLong();
    final AtomicLong cancelled = new AtomicLong();
    final AtomicLong restarted = new AtomicLong();

    /** Returns the number of reads of points that are queued or running. */
    public long pending() {
        return pending.get();
    }

    /** Returns the number of reads that wait or run in {@link LocalWorkers}, which {@link #pending} omits. */
    public long pendingLocally() {
        return pendingLocally.get();
    }

    /** Returns the number of helpers that were started for the stages of queries. */
    public long helpers() {
        return helpers.get();
    }

    /** Returns the number of searches started. */
    public long searches() {
        return searches.get();
    }

    /** Returns whether a worker is executing a search. */
    public boolean isSearchRunning() {
        return endedSearches.get() != searches.get();
    }

    /** Returns the number of reads rejected because the queue was full. */
    public long rejected() {
        return rejected.get();
    }

    /** Returns the number of reads that waited for a worker longer than the target delay, shed or not. */
    public long late() {
        return late.get();
    }

    /** Returns the number of reads rejected because they were late during overload. */
    public long shed() {
        return shed.get();
    }

    /** Returns the number of reads stopped at their deadline. */
    public long expired() {
        return expired.get();
    }

    /** Returns the number of reads stopped because the client cancelled them or closed its session. */
    public long cancelled() {
        return cancelled.get();
    }

    /** Returns the number of reads that exceeded a work budget and were queued again. */
    public long restarted() {
        return restarted.get();
    }
}
