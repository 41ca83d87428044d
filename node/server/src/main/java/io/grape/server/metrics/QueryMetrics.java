package io.grape.server.metrics;

import io.grape.engine.trace.RequestTracer;
import io.grape.platform.Counters;
import io.grape.reads.points.QueryCounter;

/**
 * Metrics of the query workers.
 *
 * @param workers number of threads that read points
 * @param counters the counters of their pool
 * @param tracer the totals of the traced requests
 */
public record QueryMetrics(int workers, Counters<QueryCounter> counters, RequestTracer tracer) {
    /** Registers the query metrics. */
    public void register(MetricRegistrar registrar) {
        registrar.longGauge("grape_query_workers", "Threads that read points.", () -> workers);
        registrar.longGauge(
                "grape_queries_pending",
                "Reads of points that are queued or running.",
                () -> counters.get(QueryCounter.PENDING) + counters.get(QueryCounter.PENDING_LOCALLY));
        registrar.counters(QueryCounter.values(), counters);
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
