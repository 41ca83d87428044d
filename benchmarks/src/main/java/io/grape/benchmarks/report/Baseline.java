package io.grape.benchmarks.report;

import java.util.Locale;

/**
 * The 99th percentile of a phase in which nothing else goes on, which those of other phases are measured by. If the {@linkplain StolenTime host kept} more
 * of that phase than such a percentile leaves out, the host may have made it, and anything would look flat beside it: there are no ratios then.
 *
 * @param p99           in any unit
 * @param stolenPercent of the processors' time in that phase; NaN if the system does not tell
 */
public record Baseline(double p99, double stolenPercent) {
    private static final double MOST_STOLEN_PERCENT = 1;

    /** Returns how many times as long another p99 is, or NaN if this one is spoilt. */
    public double ratioOf(double otherP99) {
        return isSpoilt() ? Double.NaN : otherP99 / p99;
    }

    /** Notes in a report why it has no ratios, if it has none; returns this. */
    public Baseline explainIn(Report report) {
        if (isSpoilt()) {
            report.fact(
                    "no ratios",
                    String.format(
                            Locale.ROOT,
                            "the host kept %.1f %% of the phase that the others are compared with; run it again",
                            stolenPercent));
        }
        return this;
    }

    private boolean isSpoilt() {
        return stolenPercent > MOST_STOLEN_PERCENT;
    }
}
