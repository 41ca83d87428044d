package io.grape.benchmarks.harness;

import io.grape.benchmarks.report.Report;
import java.io.Serializable;
import org.HdrHistogram.Histogram;

/**
 * The results of one run of a {@link Load}.
 *
 * @param latencyNs latencies of the successful requests
 * @param failed number of requests that were rejected, timed out, or were scheduled but never sent
 * @param seconds time during which requests were due
 * @param elapsedSeconds time from the start to the last response
 * @param failure first error message, or empty if there was none
 * @param stealPercent CPU steal time during the run
 */
public record Outcome(
        Histogram latencyNs, long failed, double seconds, double elapsedSeconds, String failure, double stealPercent)
        implements Serializable {
    /** Returns the number of successful requests. */
    public long responses() {
        return latencyNs.getTotalCount();
    }

    /** Returns the number of successful requests per second. */
    public double responsesPerSecond() {
        return responses() / elapsedSeconds;
    }

    /** Returns a latency percentile in milliseconds. */
    public double percentileMs(double percentile) {
        return percentileUs(percentile) / 1e3;
    }

    /** Returns a latency percentile in microseconds. */
    public double percentileUs(double percentile) {
        return latencyNs.getValueAtPercentile(percentile) / 1e3;
    }

    /** Adds the usual latency columns to a row, and returns the row. */
    public Report.Row addLatencies(Report.Row row) {
        return row.lower("p50 ms", 2, percentileMs(50))
                .lower("p99 ms", 2, percentileMs(99))
                .lower("p99.9 ms", 2, percentileMs(99.9))
                .lower("max ms", 1, percentileMs(100));
    }

    /** Returns this outcome, or throws {@link IllegalStateException} if a request failed. */
    public Outcome requireSuccess() {
        if (failed > 0) {
            throw new IllegalStateException(failed + " requests failed: " + failure);
        }
        return this;
    }

    /** Returns the combined results of this run and {@code next}. */
    public Outcome plus(Outcome next) {
        Histogram merged = latencyNs.copy();
        merged.add(next.latencyNs);
        return new Outcome(
                merged,
                failed + next.failed,
                seconds + next.seconds,
                elapsedSeconds + next.elapsedSeconds,
                failure.isEmpty() ? next.failure : failure,
                (stealPercent * seconds + next.stealPercent * next.seconds) / (seconds + next.seconds));
    }

    /** Returns the combined results of this run and one that ran at the same time. */
    public Outcome beside(Outcome other) {
        Outcome sum = plus(other);
        return new Outcome(
                sum.latencyNs,
                sum.failed,
                Math.max(seconds, other.seconds),
                Math.max(elapsedSeconds, other.elapsedSeconds),
                sum.failure,
                sum.stealPercent);
    }
}
