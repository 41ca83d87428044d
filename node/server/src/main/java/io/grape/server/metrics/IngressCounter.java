package io.grape.server.metrics;

import io.grape.platform.CounterDescriptor;
import org.jspecify.annotations.Nullable;

/** The counters of inbound traffic. Only the ingress thread writes them, except for the authentication failures. */
@SuppressWarnings("ImmutableEnumChecker") // a label has only strings
public enum IngressCounter implements CounterDescriptor {
    REJECTED_SESSIONS(
            "grape_sessions_rejected_total",
            "Client connection attempts rejected because a session could not be opened."),
    AUTHENTICATION_FAILURES(
            "grape_authentication_failures_total",
            "Client connection attempts, and REST and gRPC requests, with missing or invalid credentials."),
    UNKNOWN_SESSION_FRAMES("grape_unknown_session_frames_total", "Frames received for unknown sessions."),
    MALFORMED_FRAMES("grape_malformed_frames_total", "Frames that could not be decoded."),
    PEER_MESSAGES(
            "grape_peer_messages_total", "Messages received from other nodes, except chunks of snapshots and shards."),
    RING_FULL("grape_inbound_ring_full_total", "Times a peer frame was deferred because the pipeline's ring was full."),
    /** Client reads of points, collections and changes. Excludes the status and route queries that all clients send. */
    READS,
    // Sharded requests by routing result.
    LOOKUPS_LOCAL,
    LOOKUPS_NOT_LEADER,
    LOOKUPS_NOT_OWNER,
    LOOKUPS_MIGRATING;

    private final @Nullable Label label;

    IngressCounter() {
        label = null;
    }

    IngressCounter(String name, String help) {
        label = new Label(name, help);
    }

    @Override
    public @Nullable Label label() {
        return label;
    }
}
