package io.grape.raft.pipeline;

import io.grape.platform.CounterDescriptor;
import org.jspecify.annotations.Nullable;

/** The statistics of a pipeline since startup. */
@SuppressWarnings("ImmutableEnumChecker") // a label has only strings
public enum PipelineCounter implements CounterDescriptor {
    PROPOSALS("grape_proposals_total", "Proposals appended to the log on this node."),
    REJECTED_PROPOSALS("grape_proposals_rejected_total", "Proposals rejected by the Raft layer."),
    REJECTED_READS("grape_reads_rejected_total", "Reads rejected by the Raft layer."),
    SEND_FAILURES(
            "grape_peer_send_failures_total", "Messages that could not be sent to a peer; Raft retransmits them."),
    OUTBOX_FULL(
            "grape_peer_outbox_full_total",
            "Messages to a peer that were dropped because too many were waiting for a journal sync; Raft retransmits them."),
    FAST_FAILOVERS(
            "grape_raft_fast_failovers_total",
            "Leader failures detected from a closed port before the election timeout."),
    UNKNOWN_GROUPS("grape_peer_unknown_group_total", "Peer messages for a group that this node does not host."),
    MALFORMED_FRAMES("grape_peer_malformed_total", "Peer frames that could not be decoded."),
    UNKNOWN_EVENTS(
            "grape_pipeline_unknown_events_total",
            "Events of an unknown kind that a pipeline ignored. A nonzero value indicates a bug."),
    /** Journal writes. */
    FLUSHES,
    /** Times that a duty cycle processed a group. Idle groups are not visited. */
    VISITS,
    /** Heartbeat and heartbeat reply frames sent. */
    FRAMES;

    private final @Nullable Label label;

    PipelineCounter() {
        label = null;
    }

    PipelineCounter(String name, String help) {
        label = new Label(name, help);
    }

    @Override
    public @Nullable Label label() {
        return label;
    }
}
