package io.grape.durability.checkpoint;

import io.grape.platform.CounterDescriptor;
import org.jspecify.annotations.Nullable;

/** The checkpoint and snapshot statistics of one group. Its metrics are sums over the local groups. */
@SuppressWarnings("ImmutableEnumChecker") // a label has only strings
public enum CheckpointCounter implements CounterDescriptor {
    COMPLETED("grape_checkpoints_total", "Checkpoints completed."),
    FAILED("grape_checkpoints_failed_total", "Checkpoints that could not be written."),
    INSTALLED("grape_snapshots_installed_total", "Snapshots installed."),
    RECEIVED_BYTES("grape_snapshot_received_bytes_total", "Snapshot bytes received intact."),
    SENT_BYTES("grape_snapshot_sent_bytes_total", "Snapshot bytes sent to followers."),
    SKIPPED_BYTES(
            "grape_snapshot_skipped_bytes_total", "Snapshot bytes skipped because they were already present locally."),
    REJECTED_BLOCKS("grape_snapshot_rejected_blocks_total", "Snapshot blocks rejected because of a checksum mismatch."),
    THROTTLED("grape_snapshot_throttled_total", "Snapshot chunks delayed by the rate limit."),
    INCOMING_BYTES("grape_snapshot_incoming_bytes", "Bytes stored so far for incoming snapshots."),
    INCOMING_TOTAL_BYTES(
            "grape_snapshot_incoming_total_bytes", "Total size of incoming snapshots, or 0 if there are none."),
    ACTIVE_STREAMS("grape_snapshot_streams", "Outgoing snapshot transfers in progress; at most two."),
    UNDER_REPAIR(
            "grape_groups_under_repair",
            "Local replicas that are recovering corrupt data from peers and cannot vote until repaired."),
    /** The log index of the newest durable checkpoint. */
    LAST_INDEX,
    /** When that checkpoint became durable, on the clock used for checkpoints, or 0 if there is none. */
    DURABLE_AT_NS,
    /** The time taken to make the latest checkpoint durable. */
    LAST_DURATION_NS,
    /** The longest time for which a capture blocked the apply thread. */
    MAX_STALL_NS;

    private final @Nullable Label label;

    CheckpointCounter() {
        label = null;
    }

    CheckpointCounter(String name, String help) {
        label = new Label(name, help);
    }

    @Override
    public @Nullable Label label() {
        return label;
    }
}
