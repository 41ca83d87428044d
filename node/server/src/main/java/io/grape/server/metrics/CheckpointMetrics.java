package io.grape.server.metrics;

import io.grape.store.checkpoint.CheckpointCounters;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.agrona.concurrent.SystemNanoClock;

/** Checkpoints and snapshots, over all groups of the node. */
public final class CheckpointMetrics {
    private static final double NS_PER_S = 1e9;

    private final Supplier<List<GroupView>> groups;

    /**
     * @param groups of this node; any thread
     */
    public CheckpointMetrics(Supplier<List<GroupView>> groups) {
        this.groups = groups;
    }

    /** Adds the metrics of checkpoints to a registry. */
    public void register(Registrar registrar) {
        counter(registrar, "grape_checkpoints_total", "Checkpoints that became durable.", CheckpointCounters::taken);
        counter(
                registrar,
                "grape_checkpoints_failed_total",
                "Checkpoints that could not be written.",
                CheckpointCounters::failed);
        registrar.gauge(
                "grape_checkpoint_last_duration_seconds",
                "From capture to durable, for the newest checkpoint; the longest of the groups.",
                () -> greatest(CheckpointCounters::lastDurationNs) / NS_PER_S);
        registrar.gauge(
                "grape_checkpoint_max_stall_seconds",
                "Longest time that applying stood still for a checkpoint.",
                () -> greatest(CheckpointCounters::maxStallNs) / NS_PER_S);
        registrar.gauge(
                "grape_checkpoint_age_seconds",
                "Since the newest checkpoint became durable; the oldest of the groups, 0 without any.",
                () -> greatest(counters -> counters.ageNs(SystemNanoClock.INSTANCE.nanoTime())) / NS_PER_S);
        registrar.level(
                "grape_checkpoint_entries_behind",
                "Applied entries that no checkpoint holds: what a start would replay; the most of the groups.",
                this::entriesBehind);
        registerSnapshots(registrar);
    }

    private void registerSnapshots(Registrar registrar) {
        counter(
                registrar,
                "grape_snapshots_installed_total",
                "Snapshots that took the place of the state.",
                CheckpointCounters::installed);
        counter(
                registrar,
                "grape_snapshot_received_bytes_total",
                "Bytes of snapshots that arrived whole.",
                CheckpointCounters::receivedBytes);
        counter(
                registrar,
                "grape_snapshot_sent_bytes_total",
                "Bytes of snapshots sent to followers.",
                CheckpointCounters::sentBytes);
        counter(
                registrar,
                "grape_snapshot_skipped_bytes_total",
                "Bytes of snapshots that were here already.",
                CheckpointCounters::skippedBytes);
        counter(
                registrar,
                "grape_snapshot_rejected_blocks_total",
                "Blocks that arrived with a wrong checksum.",
                CheckpointCounters::rejectedBlocks);
        counter(
                registrar,
                "grape_snapshot_throttled_total",
                "Chunks that waited for the limit on the rate.",
                CheckpointCounters::throttled);
        level(
                registrar,
                "grape_snapshot_incoming_bytes",
                "Bytes held of snapshots that are arriving.",
                CheckpointCounters::incomingBytes);
        level(
                registrar,
                "grape_snapshot_incoming_total_bytes",
                "Bytes that those snapshots have in all; 0 when none is arriving.",
                CheckpointCounters::incomingTotalBytes);
        level(
                registrar,
                "grape_snapshot_streams",
                "Followers that are being sent a snapshot; checkpoint.send-streams is the most.",
                CheckpointCounters::sending);
        level(
                registrar,
                "grape_groups_under_repair",
                "Replicas here that lost something to damage and get it from their peers: they do not vote until then.",
                counters -> counters.isUnderRepair() ? 1 : 0);
    }

    private void level(Registrar registrar, String name, String help, ToLongFunction<CheckpointCounters> figure) {
        registrar.level(
                name,
                help,
                () -> groups.get().stream()
                        .mapToLong(group -> figure.applyAsLong(group.checkpoints()))
                        .sum());
    }

    private long entriesBehind() {
        return groups.get().stream()
                .mapToLong(group ->
                        group.appliedIndex().getAsLong() - group.checkpoints().lastIndex())
                .max()
                .orElse(0);
    }

    private double greatest(ToLongFunction<CheckpointCounters> figure) {
        return (double) groups.get().stream()
                .mapToLong(group -> figure.applyAsLong(group.checkpoints()))
                .max()
                .orElse(0);
    }

    private void counter(Registrar registrar, String name, String help, ToLongFunction<CheckpointCounters> figure) {
        registrar.counter(
                name,
                help,
                () -> groups.get().stream()
                        .mapToLong(group -> figure.applyAsLong(group.checkpoints()))
                        .sum());
    }
}
