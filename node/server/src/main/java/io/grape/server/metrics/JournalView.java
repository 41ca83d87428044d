package io.grape.server.metrics;

import io.grape.raft.journal.JournalCounters;
import io.grape.raft.pipeline.PipelineCounters;

/**
 * A view of a pipeline and its journal for metrics. Readable from any thread.
 *
 * @param pipelineId index of the pipeline on this node
 * @param journal journal counters
 * @param pipeline consensus agent counters
 * @param syncLatency journal sync latencies
 */
public record JournalView(
        int pipelineId, JournalCounters journal, PipelineCounters pipeline, LatencyRecorder syncLatency) {}
