package io.grape.server.metrics;

import io.grape.query.trace.RequestTracer;
import io.grape.store.query.QueryCounters;
import java.util.function.LongSupplier;

/**
 * Metrics of the query workers.
 *
 * @param workers number of threads that read points
 * @param counters the counters of their pool
 * @param tracer the totals of the traced requests
 * @param shedByGateway number of reads that the node's gateway has shed
 */
public record QueryMetrics(int workers, QueryCounters counters, RequestTracer tracer, LongSupplier shedByGateway) {
    /** Registers the query metrics. */
    public void register(MetricRegistrar registrar) {
        registrar.longGauge("grape_query_workers", "Threads that read points.", () -> workers);
        registrar.longGauge(
                "grape_queries_pending",
                "Reads of points that are queued or running.",
                () -> counters.pending() + counters.pendingLocally());
        registrar.counter(
                "grape_query_helpers_total",
                "Threads that joined a batch or hybrid query on an idle processor.",
                counters::helpers);
        registrar.counter(
                "grape_queries_rejected_total", "Reads rejected because the queue was full.", counters::rejected);
        registrar.counter(
                "grape_queries_late_total", "Reads that waited more than 100 ms for a query worker.", counters::late);
        registrar.counter(
                "grape_queries_shed_total",
                "Reads that the query pool or the gateway rejected because of overload.",
                () -> counters.shed() + shedByGateway.getAsLong());
        registrar.counter("grape_queries_expired_total", "Reads stopped at their deadline.", counters::expired);
        registrar.counter(
                "grape_queries_cancelled_total",
                "Reads stopped because the client cancelled them or closed its session.",
                counters::cancelled);
        registrar.counter(
                "grape_queries_restarted_total",
                "Reads that exceeded a work budget and were queued again.",
                counters::restarted);
        registrar.counter(
                "grape_rows_read_total",
                "Vectors scored and stored values read by reads and updates.",
                tracer::rowsRead);
        registrar.counter(
                "grape_slow_requests_total",
                "Reads and writes by filter that took at least 100 ms in a group, logged or not.",
                tracer::slowRequests);
    }
}
