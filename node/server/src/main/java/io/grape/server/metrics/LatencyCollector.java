package io.grape.server.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/**
 * Exports {@link LatencyRecorder}s as a Prometheus histogram in seconds. Recorders with equal labels are merged.
 *
 * <p>Bucket bounds are accurate to the recorders' two significant digits. Thread-safe.
 */
final class LatencyCollector {
    private static final double NS_PER_S = 1e9;
    private static final double[] BOUNDS_S = {
        0.000_05,
        0.000_1,
        0.000_25,
        0.000_5,
        0.001,
        0.002_5,
        0.005,
        0.01,
        0.025,
        0.05,
        0.1,
        0.25,
        0.5,
        1,
        2.5,
        5,
        10,
        Double.POSITIVE_INFINITY
    };

    private final Supplier<List<LabelledRecorder>> recorders;
    private final Histogram scratch = LatencyRecorder.newHistogram();

    /**
     * A recorder and the series that it contributes to.
     *
     * @param labels labels of the series
     * @param recorder source of the samples
     */
    record LabelledRecorder(Labels labels, LatencyRecorder recorder) {}

    LatencyCollector(Supplier<List<LabelledRecorder>> recorders) {
        this.recorders = recorders;
    }

    synchronized HistogramSnapshot collect(MetricMetadata metadata) {
        Map<Labels, long[]> histograms = new LinkedHashMap<>();
        Map<Labels, Long> sums = new LinkedHashMap<>();
        for (LabelledRecorder labelled : recorders.get()) {
            scratch.reset();
            labelled.recorder().addTo(scratch);
            addToBuckets(scratch, histograms.computeIfAbsent(labelled.labels(), _ -> new long[BOUNDS_S.length]));
            sums.merge(labelled.labels(), labelled.recorder().sumNs(), Long::sum);
        }
        List<HistogramDataPointSnapshot> points = histograms.entrySet().stream()
                .map(entry -> HistogramDataPointSnapshot.builder()
                        .labels(entry.getKey())
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS_S, entry.getValue()))
                        .sum(sums.getOrDefault(entry.getKey(), 0L) / NS_PER_S)
                        .build())
                .toList();
        return new HistogramSnapshot(metadata, points);
    }

    private static void addToBuckets(Histogram histogram, long[] bucketCounts) {
        for (HistogramIterationValue value : histogram.recordedValues()) {
            double seconds = value.getValueIteratedTo() / NS_PER_S;
            int bucket = 0;
            while (seconds > BOUNDS_S[bucket]) {
                bucket++;
            }
            bucketCounts[bucket] += value.getCountAddedInThisIterationStep();
        }
    }
}
