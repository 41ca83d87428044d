package io.grape.server.metrics;

import io.grape.platform.Counters;
import io.grape.raft.journal.JournalCounter;
import io.grape.raft.pipeline.PipelineCounter;

/**
 * A view of a pipeline and its journal for metrics. Readable from any thread.
 *
 * @param pipelineId index of the pipeline on this node
 * @param journal journal counters
 * @param pipeline consensus agent counters
 * @param syncLatency journal sync latencies
 */
public record JournalView(
        int pipelineId,
        Counters<JournalCounter> journal,
        Counters<PipelineCounter> pipeline,
        LatencyRecorder syncLatency) {}
