package io.grape.reads.points;

import io.grape.platform.CounterDescriptor;
import org.jspecify.annotations.Nullable;

/** The counters of a {@link QueryPool}. */
@SuppressWarnings("ImmutableEnumChecker") // a label has only strings
public enum QueryCounter implements CounterDescriptor {
    HELPERS("grape_query_helpers_total", "Threads that joined a batch or hybrid query on an idle processor."),
    REJECTED("grape_queries_rejected_total", "Reads rejected because the queue was full."),
    LATE("grape_queries_late_total", "Reads that waited more than 100 ms for a query worker."),
    SHED("grape_queries_shed_total", "Reads that the query pool or the gateway rejected because of overload."),
    EXPIRED("grape_queries_expired_total", "Reads stopped at their deadline."),
    CANCELLED(
            "grape_queries_cancelled_total", "Reads stopped because the client cancelled them or closed its session."),
    RESTARTED("grape_queries_restarted_total", "Reads that exceeded a work budget and were queued again."),
    /** Reads of points that are queued or running. */
    PENDING,
    /** Reads that wait or run in {@link LocalWorkers}, which {@link #PENDING} omits. */
    PENDING_LOCALLY,
    STARTED_SEARCHES,
    ENDED_SEARCHES;

    private final @Nullable Label label;

    QueryCounter() {
        label = null;
    }

    QueryCounter(String name, String help) {
        label = new Label(name, help);
    }

    @Override
    public @Nullable Label label() {
        return label;
    }
}
