package io.grape.shards.health;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;

/**
 * Settings of the phi accrual failure detector.
 *
 * @param threshold phi at which a node is suspected; 8 corresponds to one false positive per 10^8 intervals
 * @param windowSize number of heartbeat intervals retained, at least 2
 * @param expectedIntervalNs heartbeat interval assumed before any is observed
 * @param minDeviationNs lower bound on the standard deviation, so that slight jitter from a regular sender is
 *     tolerated
 * @param acceptablePauseNs additional delay allowed for GC or scheduling pauses on the sender
 * @param maxStepNs maximum expected time between clock readings; any excess counts as a pause of the local process
 */
public record FailureDetectorConfig(
        double threshold,
        int windowSize,
        long expectedIntervalNs,
        long minDeviationNs,
        long acceptablePauseNs,
        long maxStepNs) {
    /** Defaults for 100 ms heartbeats. A node is suspected after about one second without one. */
    public static final FailureDetectorConfig DEFAULT =
            new FailureDetectorConfig(8, 100, 100_000_000L, 50_000_000L, 300_000_000L, 500_000_000L);

    public FailureDetectorConfig {
        boolean durationsValid =
                expectedIntervalNs > 0 && minDeviationNs > 0 && acceptablePauseNs >= 0 && maxStepNs > 0;
        if (!(threshold > 0) || windowSize < 2 || !durationsValid) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "invalid failure detector settings: the threshold and durations must be positive, "
                            + "and the window size must be at least 2");
        }
    }
}
