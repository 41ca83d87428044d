package io.grape.ingest;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Import settings that do not affect the data written.
 *
 * @param inFlight maximum concurrent writes, 1 to 128
 * @param maxRate maximum points per second, or positive infinity for no limit
 * @param maxSearchP99 target p99 search latency, or null to disable latency-based throttling
 * @param stallTimeout time without progress after which the import fails
 * @param checkpointInterval interval between checkpoints; one is also saved every 64 writes
 * @param checkpoint file that records progress
 * @param rejects file that lists rejected rows
 */
record IngestSettings(
        int inFlight,
        double maxRate,
        @Nullable Duration maxSearchP99,
        Duration stallTimeout,
        Duration checkpointInterval,
        Path checkpoint,
        Path rejects) {
    /** Half of the deduplication window. The other half is for writes that are committed but not yet checkpointed. */
    static final int MAX_IN_FLIGHT = 128;

    /** Validates the settings. */
    IngestSettings {
        if (inFlight < 1 || inFlight > MAX_IN_FLIGHT) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "--in-flight must be 1 to " + MAX_IN_FLIGHT + ", got " + inFlight);
        }
        if (!(maxRate > 0)) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "--max-rate must be positive, got " + maxRate);
        }
        if (!stallTimeout.isPositive()) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "--stall-timeout must be positive");
        }
        if (maxSearchP99 != null && !maxSearchP99.isPositive()) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "--max-search-p99 must be positive");
        }
    }
}
