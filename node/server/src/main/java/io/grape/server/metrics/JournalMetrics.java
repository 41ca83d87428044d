package io.grape.server.metrics;

import io.grape.server.metrics.LatencyCollector.LabelledRecorder;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Metrics for the node's journals and the Raft pipelines that write them. */
public final class JournalMetrics {
    private static final String PIPELINE = "pipeline";

    private final List<JournalView> journals;
    private final String syncPolicy;

    /**
     * @param journals one view per pipeline
     * @param syncPolicy name of the active sync policy
     */
    public JournalMetrics(List<JournalView> journals, String syncPolicy) {
        this.journals = List.copyOf(journals);
        this.syncPolicy = syncPolicy;
    }

    /** Registers the journal and pipeline metrics. */
    public void register(MetricRegistrar registrar) {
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
        counter(
                registrar,
                "grape_journal_batches_total",
                "Batches written to the journal.",
                view -> view.journal().batches());
        counter(
                registrar,
                "grape_journal_written_bytes_total",
                "Bytes written to the journal.",
                view -> view.journal().writtenBytes());
        counter(
                registrar,
                "grape_journal_moved_bytes_total",
                "Bytes of live entries relocated from old journal segments.",
                view -> view.journal().movedBytes());
        counter(
                registrar,
                "grape_journal_recycled_segments_total",
                "Journal segments recycled.",
                view -> view.journal().recycledSegments());
        gauge(registrar, "grape_journal_segments", "Journal segments in use.", view ->
                (double) view.journal().segments());
        gauge(registrar, "grape_journal_bytes", "Total size of the journal segments in use.", view ->
                (double) view.journal().journalBytes());
        gauge(registrar, "grape_journal_live_bytes", "Bytes of journal entries still needed by a Raft log.", view ->
                (double) view.journal().liveBytes());
        gauge(
                registrar,
                "grape_journal_space_amplification_ratio",
                "Ratio of segment bytes to live bytes.",
                view -> view.journal().spaceAmplification());
        gauge(
                registrar,
                "grape_journal_write_amplification_ratio",
                "Ratio of bytes written to bytes appended by groups.",
                view -> view.journal().writeAmplification());
        registerPipelines(registrar);
    }

    private void registerPipelines(MetricRegistrar registrar) {
        counter(
                registrar,
                "grape_proposals_total",
                "Proposals appended to the log on this node.",
                view -> view.pipeline().proposals());
        counter(
                registrar,
                "grape_proposals_rejected_total",
                "Proposals rejected by the Raft layer.",
                view -> view.pipeline().rejectedProposals());
        counter(
                registrar,
                "grape_reads_rejected_total",
                "Reads rejected by the Raft layer.",
                view -> view.pipeline().rejectedReads());
        counter(
                registrar,
                "grape_peer_send_failures_total",
                "Messages that could not be sent to a peer; Raft retransmits them.",
                view -> view.pipeline().sendFailures());
        counter(
                registrar,
                "grape_raft_fast_failovers_total",
                "Leader failures detected from a closed port before the election timeout.",
                view -> view.pipeline().fastFailovers());
        counter(
                registrar,
                "grape_peer_unknown_group_total",
                "Peer messages for a group that this node does not host.",
                view -> view.pipeline().unknownGroups());
        counter(
                registrar,
                "grape_peer_malformed_total",
                "Peer frames that could not be decoded.",
                view -> view.pipeline().malformedFrames());
    }

    private void counter(MetricRegistrar registrar, String name, String help, ToLongFunction<JournalView> extractor) {
        registrar.labelledCounter(
                name,
                help,
                PIPELINE,
                sink -> journals.forEach(
                        view -> sink.put(Integer.toString(view.pipelineId()), (double) extractor.applyAsLong(view))));
    }

    private void gauge(MetricRegistrar registrar, String name, String help, ToDoubleFunction<JournalView> extractor) {
        registrar.labelledGauge(
                name,
                help,
                PIPELINE,
                sink -> journals.forEach(
                        view -> sink.put(Integer.toString(view.pipelineId()), extractor.applyAsDouble(view))));
    }

    private static Labels label(JournalView view) {
        return Labels.of(PIPELINE, Integer.toString(view.pipelineId()));
    }
}
