package io.grape.vectors.recall;

import io.grape.platform.HotPath;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Notices that the queries have changed, from the scores of their results. Every search has those for free, whereas a busy node
 * affords only a few audits per second.
 *
 * <p>Thread-safe. Nobody waits: a search that finds it in use goes uncounted.
 */
final class ScoreDrift {
    private static final int RECENT_SEARCHES = 48;
    private static final int BASELINE_SEARCHES = 2_048;
    private static final int MIN_BASELINE_SEARCHES = 192;

    /** By how many standard deviations of a score the recent mean may differ. That is over five of its own. */
    private static final double MIN_TOLERANCE = 0.55;

    /** Traffic that keeps drifting without harm soon raises no more alarms. */
    private static final double TOLERANCE_GROWTH = 1.25;

    private static final double UNUSUAL_DEVIATIONS = 3;

    private final AtomicBoolean isInUse = new AtomicBoolean();
    private volatile double tolerance = MIN_TOLERANCE;
    private volatile double usualScore;
    private volatile double usualDeviation = Double.POSITIVE_INFINITY;
    private int count;
    private double recent;
    private double mean;
    private double variance;

    /** Adds the score of a search, and returns whether the recent ones differ from the earlier ones. If so, it starts afresh. */
    @HotPath
    boolean add(float score) {
        if (!Float.isFinite(score) || !isInUse.compareAndSet(false, true)) {
            return false;
        }
        count = Math.min(BASELINE_SEARCHES, count + 1);
        double deviation = score - mean;
        mean += deviation / count;
        variance += (deviation * (score - mean) - variance) / count;
        recent += (score - recent) / Math.min(RECENT_SEARCHES, count);
        double allowed = tolerance;
        boolean hasDrifted =
                count >= MIN_BASELINE_SEARCHES && (recent - mean) * (recent - mean) > allowed * allowed * variance;
        if (count >= MIN_BASELINE_SEARCHES) {
            usualScore = mean;
            usualDeviation = Math.sqrt(variance);
        }
        if (hasDrifted) {
            count = 0;
            tolerance = allowed * TOLERANCE_GROWTH;
        }
        isInUse.set(false);
        return hasDrifted;
    }

    /** Returns whether one score is far from the earlier ones. */
    @HotPath
    boolean isUnusual(float score) {
        return Math.abs(score - usualScore) > UNUSUAL_DEVIATIONS * usualDeviation;
    }

    /** Restores the full sensitivity, because a drift has lowered the recall. */
    void onHarm() {
        tolerance = MIN_TOLERANCE;
    }
}
