package io.grape.server.metrics;

import java.util.function.LongSupplier;

/**
 * Metrics for client sessions and inbound traffic.
 *
 * @param sessions open sessions
 * @param rejectedSessions rejected connection attempts
 * @param failedAuthentications connection attempts and gateway requests with invalid credentials
 * @param unknownSessions frames for unknown sessions
 * @param malformed frames that could not be decoded
 * @param peerMessages messages received from peers
 * @param ringFull peer frames deferred because the pipeline's ring was full
 * @param oversized messages that exceeded the maximum length
 * @param refusedStreams refused attempts to open a stream
 * @param tlsFailures incoming connections that ended with a TLS error
 * @param certificateExpiry expiry of the node's certificate in Unix seconds, or 0
 * @param routing routing outcomes of sharded requests
 */
public record IngressMetrics(
        LongSupplier sessions,
        LongSupplier rejectedSessions,
        LongSupplier failedAuthentications,
        LongSupplier unknownSessions,
        LongSupplier malformed,
        LongSupplier peerMessages,
        LongSupplier ringFull,
        LongSupplier oversized,
        LongSupplier refusedStreams,
        LongSupplier tlsFailures,
        LongSupplier certificateExpiry,
        RoutingMetrics routing) {
    /** Registers the ingress metrics. */
    public void register(MetricRegistrar registrar) {
        registrar.longGauge("grape_sessions", "Open client sessions.", sessions);
        registrar.counter(
                "grape_sessions_rejected_total",
                "Client connection attempts rejected because a session could not be opened.",
                rejectedSessions);
        registrar.counter(
                "grape_authentication_failures_total",
                "Client connection attempts, and REST and gRPC requests, with missing or invalid credentials.",
                failedAuthentications);
        registrar.counter(
                "grape_unknown_session_frames_total", "Frames received for unknown sessions.", unknownSessions);
        registrar.counter("grape_malformed_frames_total", "Frames that could not be decoded.", malformed);
        registrar.counter(
                "grape_peer_messages_total",
                "Messages received from other nodes, except chunks of snapshots and shards.",
                peerMessages);
        registrar.counter(
                "grape_inbound_ring_full_total",
                "Times a peer frame was deferred because the pipeline's ring was full.",
                ringFull);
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
        routing.register(registrar);
    }
}
