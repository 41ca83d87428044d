package io.grape.server.metrics;

import io.grape.platform.CounterDescriptor;
import io.grape.platform.Counters;
import io.grape.raft.journal.JournalCounter;
import io.grape.raft.pipeline.PipelineCounter;
import io.grape.server.metrics.LatencyCollector.LabelledRecorder;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Metrics for the node's journals and the Raft pipelines that write them.
 *
 * @param journals one view per pipeline
 * @param syncPolicy name of the active sync policy
 */
public record JournalMetrics(MetricRegistrar registrar, List<JournalView> journals, String syncPolicy) {
    private static final String PIPELINE = "pipeline";

    /** Registers the journal and pipeline metrics. */
    public void register() {
        registrar.labelledGauge(
                "grape_sync_policy",
                "Always 1; the label gives the active sync policy.",
                "policy",
                sink -> sink.put(syncPolicy, 1));
        registrar.latencyHistogram(
                "grape_journal_sync_seconds",
                "Journal fsync latency.",
                List.of(PIPELINE),
                () -> journals.stream()
                        .map(view -> new LabelledRecorder(label(view), view.syncLatency()))
                        .toList());
        registerAll(JournalCounter.values(), JournalView::journal);
        registrar.labelledGauge(
                "grape_journal_space_amplification_ratio",
                "Ratio of segment bytes to live bytes.",
                PIPELINE,
                perPipeline(view -> JournalCounter.spaceAmplification(view.journal())));
        registrar.labelledGauge(
                "grape_journal_write_amplification_ratio",
                "Ratio of bytes written to bytes appended by groups.",
                PIPELINE,
                perPipeline(view -> JournalCounter.writeAmplification(view.journal())));
        registerAll(PipelineCounter.values(), JournalView::pipeline);
    }

    private <C extends Enum<C> & CounterDescriptor> void registerAll(
            C[] counters, Function<JournalView, Counters<C>> source) {
        for (C counter : counters) {
            CounterDescriptor.Label label = counter.label();
            if (label == null) {
                continue;
            }
            Consumer<MetricRegistrar.Sink> values =
                    perPipeline(view -> (double) source.apply(view).get(counter));
            if (label.isCumulative()) {
                registrar.labelledCounter(label.name(), label.help(), PIPELINE, values);
            } else {
                registrar.labelledGauge(label.name(), label.help(), PIPELINE, values);
            }
        }
    }

    private Consumer<MetricRegistrar.Sink> perPipeline(ToDoubleFunction<JournalView> value) {
        return sink ->
                journals.forEach(view -> sink.put(Integer.toString(view.pipelineId()), value.applyAsDouble(view)));
    }

    private static Labels label(JournalView view) {
        return Labels.of(PIPELINE, Integer.toString(view.pipelineId()));
    }
}
