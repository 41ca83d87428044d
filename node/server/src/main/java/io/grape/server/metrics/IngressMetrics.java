package io.grape.server.metrics;

import io.grape.platform.Counters;
import java.util.function.LongSupplier;

/**
 * Metrics for client sessions and inbound traffic.
 *
 * @param sessions open sessions
 * @param counters what the ingress thread counts
 * @param oversized messages that exceeded the maximum length
 * @param refusedStreams refused attempts to open a stream
 * @param tlsFailures incoming connections that ended with a TLS error
 * @param certificateExpiry expiry of the node's certificate in Unix seconds, or 0
 */
public record IngressMetrics(
        LongSupplier sessions,
        Counters<IngressCounter> counters,
        LongSupplier oversized,
        LongSupplier refusedStreams,
        LongSupplier tlsFailures,
        LongSupplier certificateExpiry) {
    /** Registers the ingress metrics. */
    public void register(MetricRegistrar registrar) {
        registrar.longGauge("grape_sessions", "Open client sessions.", sessions);
        registrar.counters(IngressCounter.values(), counters);
        registrar.counter("grape_oversized_messages_total", "Messages that exceeded the maximum length.", oversized);
        registrar.counter(
                "grape_streams_refused_total",
                "Attempts to open an Aeron stream that exceeded a limit or did not match the TLS setting.",
                refusedStreams);
        registrar.counter(
                "grape_tls_failures_total",
                "Incoming Aeron connections that failed the TLS handshake or carried an invalid record.",
                tlsFailures);
        registrar.longGauge(
                "grape_tls_certificate_expiry_timestamp_seconds",
                "Unix time at which the node's certificate expires, or 0 without TLS.",
                certificateExpiry);
        registrar.labelledCounter(
                "grape_shard_lookups_total",
                "Sharded requests by routing result: local, not_leader (another node leads or hosts the"
                        + " group), not_owner (the client's shard table is stale) or migrating (the shard is sealed).",
                "result",
                sink -> {
                    sink.put("local", (double) counters.get(IngressCounter.LOOKUPS_LOCAL));
                    sink.put("not_leader", (double) counters.get(IngressCounter.LOOKUPS_NOT_LEADER));
                    sink.put("not_owner", (double) counters.get(IngressCounter.LOOKUPS_NOT_OWNER));
                    sink.put("migrating", (double) counters.get(IngressCounter.LOOKUPS_MIGRATING));
                });
    }
}
