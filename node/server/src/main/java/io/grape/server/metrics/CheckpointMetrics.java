package io.grape.server.metrics;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.platform.CounterDescriptor;
import io.grape.platform.Counters;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Checkpoint and snapshot metrics, aggregated over the local groups.
 *
 * @param groups supplies the local groups; must be thread-safe
 */
public record CheckpointMetrics(MetricRegistrar registrar, Supplier<List<GroupView>> groups) {
    private static final double NS_PER_S = 1e9;

    /** Registers the checkpoint and snapshot metrics. */
    public void register() {
        for (CheckpointCounter counter : CheckpointCounter.values()) {
            registerSum(counter);
        }
        registrar.gauge(
                "grape_checkpoint_last_duration_seconds",
                "Time from capture to durability of the latest checkpoint; maximum across groups.",
                () -> maxOverGroups(counters -> counters.get(CheckpointCounter.LAST_DURATION_NS)) / NS_PER_S);
        registrar.gauge(
                "grape_checkpoint_max_stall_seconds",
                "Longest pause in applying entries caused by a checkpoint.",
                () -> maxOverGroups(counters -> counters.get(CheckpointCounter.MAX_STALL_NS)) / NS_PER_S);
        registrar.gauge(
                "grape_checkpoint_age_seconds",
                "Time since the latest checkpoint completed, or 0 if there is none; maximum across groups.",
                () -> maxOverGroups(CheckpointMetrics::ageNs) / NS_PER_S);
        registrar.longGauge(
                "grape_checkpoint_entries_behind",
                "Entries applied since the latest checkpoint, which a restart would replay; maximum across groups.",
                this::entriesBehind);
    }

    private void registerSum(CheckpointCounter counter) {
        CounterDescriptor.Label label = counter.label();
        if (label == null) {
            return;
        }
        ToLongFunction<Counters<CheckpointCounter>> value = counters -> counters.get(counter);
        if (label.isCumulative()) {
            registrar.counter(label.name(), label.help(), new ReplicaTotal<>(this::counters, value));
        } else {
            registrar.longGauge(
                    label.name(),
                    label.help(),
                    () -> counters().stream().mapToLong(value).sum());
        }
    }

    private static long ageNs(Counters<CheckpointCounter> counters) {
        long durableAtNs = counters.get(CheckpointCounter.DURABLE_AT_NS);
        return durableAtNs == 0 ? 0 : Math.max(0, SystemNanoClock.INSTANCE.nanoTime() - durableAtNs);
    }

    private long entriesBehind() {
        return groups.get().stream()
                .mapToLong(group ->
                        group.appliedIndex().getAsLong() - group.checkpoints().get(CheckpointCounter.LAST_INDEX))
                .max()
                .orElse(0);
    }

    private double maxOverGroups(ToLongFunction<Counters<CheckpointCounter>> value) {
        return (double) counters().stream().mapToLong(value).max().orElse(0);
    }

    private List<Counters<CheckpointCounter>> counters() {
        return groups.get().stream().map(GroupView::checkpoints).toList();
    }
}
