package io.grape.benchmarks.streaming;

import io.grape.benchmarks.harness.ShedException;
import io.grape.benchmarks.report.Report;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/** The completed searches of a period. Statistics are NaN if none of them succeeded. Immutable. */
record Searches(List<Search> all) {
    /** Each search that is scored costs a scan of the live points. */
    private static final int MAX_SCORED = 1_000;

    /**
     * One search.
     *
     * @param dueNs its scheduled time, from which the latency is measured
     * @param recall computes its recall on demand
     * @param failure why it has no hits, or null
     */
    record Search(
            long dueNs,
            long latencyNs,
            DoubleSupplier recall,
            @Nullable RuntimeException failure) {}

    Searches dueBetween(long startNs, long endNs) {
        return new Searches(all.stream()
                .filter(search -> search.dueNs() - startNs >= 0 && search.dueNs() - endNs < 0)
                .toList());
    }

    List<Search> answered() {
        return all.stream().filter(search -> search.failure() == null).toList();
    }

    int shed() {
        return (int) all.stream()
                .filter(search -> search.failure() instanceof ShedException)
                .count();
    }

    /** Returns the errors other than shedding. */
    List<String> failures() {
        return all.stream()
                .filter(search -> search.failure() != null && !(search.failure() instanceof ShedException))
                .map(search -> String.valueOf(search.failure()))
                .toList();
    }

    /** Returns a nearest-rank percentile of the latency of the answered searches. */
    double percentileMs(int percentile) {
        long[] sorted =
                answered().stream().mapToLong(Search::latencyNs).sorted().toArray();
        return sorted.length == 0
                ? Double.NaN
                : sorted[(int) Math.ceilDiv((long) percentile * sorted.length, 100) - 1] / 1e6;
    }

    /** Returns the mean recall of a sample. It is random, because a fixed stride could keep selecting the same queries. */
    double recall() {
        List<Search> sample = new ArrayList<>(answered());
        Collections.shuffle(sample, new SplittableRandom(1));
        return sample.subList(0, Math.min(MAX_SCORED, sample.size())).parallelStream()
                .mapToDouble(search -> search.recall().getAsDouble())
                .filter(Double::isFinite)
                .average()
                .orElse(Double.NaN);
    }

    /** Adds latency, recall and error counts to the named row, and returns it. */
    Report.Row addTo(Report report, String name) {
        failures().stream().findFirst().ifPresent(first -> report.metadata(name + ", first failure", first));
        return report.row(name)
                .lower("p50 ms", 2, percentileMs(50))
                .lower("p99 ms", 2, percentileMs(99))
                .higher("recall@10", 3, recall())
                .lower("shed", 0, shed())
                .lower("failed", 0, failures().size());
    }
}
