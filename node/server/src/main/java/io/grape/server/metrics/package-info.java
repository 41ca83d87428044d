/**
 * Collects the node's metrics and exports them to Prometheus.
 *
 * <pre>
 * worker threads                     scrape thread
 * ReplyRecorder, LatencyRecorder --> *Metrics --> PrometheusRegistry
 * (single writer, lock-free)         (reads and aggregates)
 * </pre>
 *
 * <p>Worker threads update their own counters and histograms and never wait for a scrape. Cardinality is bounded:
 * label values are enum constants, error codes, pipeline ids and at most
 * {@link io.grape.server.metrics.GroupMetrics#MAX_LABELLED_GROUPS} group ids, and never clients, collections or shards.
 * Counters owned by other components are read through small view types.
 */
@NullMarked
package io.grape.server.metrics;

import org.jspecify.annotations.NullMarked;
