package io.grape.raft.pipeline;

/**
 * Intervals and limits of a pipeline.
 *
 * @param tickIntervalNs resolution of the Raft timers
 * @param readTimeoutNs maximum time a read waits for its index to be applied
 * @param maxPendingReads maximum number of waiting reads, of which one group gets at most eight ninths
 * @param flushBytes staged size at which a batch is written even though a sync is in progress
 */
public record PipelineConfig(long tickIntervalNs, long readTimeoutNs, int maxPendingReads, int flushBytes) {
    /** Checks the values. */
    public PipelineConfig {
        if (tickIntervalNs <= 0 || readTimeoutNs <= 0 || maxPendingReads <= 0 || flushBytes <= 0) {
            throw new IllegalArgumentException("pipeline intervals and limits must be positive");
        }
    }

    /**
     * Returns defaults suited to two cores: 1 ms ticks, a 1 s read timeout, 1,024 pending reads for one group and a
     * 256 KiB flush threshold.
     */
    public static PipelineConfig defaults() {
        return new PipelineConfig(1_000_000, 1_000_000_000, 1152, 256 * 1024);
    }
}
