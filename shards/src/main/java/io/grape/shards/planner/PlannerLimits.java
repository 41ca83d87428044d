package io.grape.shards.planner;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;

/**
 * Thresholds and concurrency limits for rebalancing.
 *
 * @param startDeviation deviation above which rebalancing starts; 0.1 means 10%
 * @param stopDeviation deviation below which rebalancing stops
 * @param maxMovingFraction maximum fraction of units moving concurrently; one unit is always allowed
 * @param coolDownNs minimum time between runs
 */
public record PlannerLimits(double startDeviation, double stopDeviation, double maxMovingFraction, long coolDownNs) {
    /**
     * Starts above 10% deviation, stops below 5%, moves up to 5% of units concurrently and cools down for one minute.
     */
    public static final PlannerLimits DEFAULT = new PlannerLimits(0.10, 0.05, 0.05, 60_000_000_000L);

    public PlannerLimits {
        boolean ordered = stopDeviation > 0 && stopDeviation <= startDeviation;
        if (!ordered || !(maxMovingFraction > 0 && maxMovingFraction <= 1) || coolDownNs < 0) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "invalid planner limits: startDeviation=" + startDeviation + " stopDeviation=" + stopDeviation
                            + " maxMovingFraction=" + maxMovingFraction + " coolDownNs=" + coolDownNs
                            + "; expected 0 < stop <= start, a fraction in (0, 1] and a non-negative cool-down");
        }
    }

    /** Returns the maximum number of units that may move concurrently, given the total. */
    public int maxConcurrentMoves(int units) {
        return Math.max(1, (int) (units * maxMovingFraction));
    }
}
