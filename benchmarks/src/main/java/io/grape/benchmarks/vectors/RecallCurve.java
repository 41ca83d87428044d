package io.grape.benchmarks.vectors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Recall, throughput and latency of one engine at each {@code ef}, aggregated over all rounds. */
final class RecallCurve {
    private final String label;
    private final List<Samples> samplesByEf = new ArrayList<>();

    /**
     * Results measured at one {@code ef}, or interpolated between two.
     *
     * @param recall recall@10
     * @param perSecond queries per wall-clock second, median across rounds
     * @param perCpuSecond queries per CPU second, median across rounds
     * @param p50Us median latency
     * @param p99Us 99th percentile latency
     * @param steadyP99Us 99th percentile of the per-query median latencies, which filters out system noise
     */
    record Point(
            int ef,
            double recall,
            double perSecond,
            double perCpuSecond,
            double p50Us,
            double p99Us,
            double steadyP99Us) {}

    /** Samples from all rounds at one {@code ef}. */
    private static final class Samples {
        private final int ef;
        private final Histogram latencyNs = new Histogram(TimeUnit.MINUTES.toNanos(1), 3);
        private final List<long[]> rounds = new ArrayList<>();
        private final List<Double> perSecond = new ArrayList<>();
        private final List<Double> perCpuSecond = new ArrayList<>();
        private double recall;

        Samples(int ef) {
            this.ef = ef;
        }

        Point point() {
            return new Point(
                    ef,
                    recall,
                    median(perSecond),
                    median(perCpuSecond),
                    latencyNs.getValueAtPercentile(50) / 1e3,
                    latencyNs.getValueAtPercentile(99) / 1e3,
                    steadyP99Ns() / 1e3);
        }

        private double steadyP99Ns() {
            double[] medians = IntStream.range(0, rounds.getFirst().length)
                    .mapToDouble(query -> median(
                            rounds.stream().map(round -> (double) round[query]).toList()))
                    .sorted()
                    .toArray();
            return medians[(int) Math.ceil(0.99 * medians.length) - 1];
        }
    }

    RecallCurve(String label, int[] efValues) {
        this.label = label;
        for (int ef : efValues) {
            samplesByEf.add(new Samples(ef));
        }
    }

    String label() {
        return label;
    }

    /** Records one round for the {@code ef} value at the given index. */
    void add(int efIndex, DriverProcess.Pass pass, double recall) {
        Samples samples = samplesByEf.get(efIndex);
        int queries = pass.latenciesNs().length;
        samples.recall = recall;
        samples.perSecond.add(queries * 1e9 / pass.timing().wallNs());
        samples.perCpuSecond.add(queries * 1e9 / pass.timing().cpuNs());
        samples.rounds.add(pass.latenciesNs());
        for (long latency : pass.latenciesNs()) {
            samples.latencyNs.recordValue(latency);
        }
    }

    /** Returns whether an {@code ef} exists at an index, and no smaller one has reached a recall. */
    boolean needs(int efIndex, double recall) {
        return efIndex < samplesByEf.size()
                && samplesByEf.subList(0, efIndex).stream().allMatch(samples -> samples.recall < recall);
    }

    /** Returns whether the {@code ef} at an index is the first that reached one of some recalls, or the one before that. */
    boolean brackets(int efIndex, double[] recalls) {
        return Arrays.stream(recalls)
                .flatMap(recall -> IntStream.range(0, samplesByEf.size())
                        .filter(i -> samplesByEf.get(i).recall >= recall)
                        .limit(1)
                        .asDoubleStream())
                .anyMatch(first -> first == efIndex || first == efIndex + 1);
    }

    /** Returns one point per measured {@code ef}. */
    List<Point> points() {
        return samplesByEf.stream()
                .filter(samples -> !samples.perSecond.isEmpty())
                .map(Samples::point)
                .toList();
    }

    /**
     * Returns the results at a target recall by log-linear interpolation between the neighbouring points. Returns the
     * lowest-recall point if it already meets the target, or NaN values if no point does.
     */
    Point atRecall(double recall) {
        List<Point> points = new ArrayList<>(points());
        points.sort(Comparator.comparingDouble(Point::recall));
        Point below = null;
        for (Point point : points) {
            if (point.recall() >= recall) {
                return below == null ? point : interpolate(below, point, recall);
            }
            below = point;
        }
        return new Point(0, recall, Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);
    }

    /** Like {@link #atRecall}, but returns a point that was measured. */
    Point firstReaching(double recall) {
        return points().stream()
                .filter(point -> point.recall() >= recall)
                .findFirst()
                .orElseGet(() -> atRecall(recall));
    }

    private static Point interpolate(Point a, Point b, double recall) {
        double fraction = (recall - a.recall()) / (b.recall() - a.recall());
        return new Point(
                (int) Math.round(logInterpolate(a.ef(), b.ef(), fraction)),
                recall,
                logInterpolate(a.perSecond(), b.perSecond(), fraction),
                logInterpolate(a.perCpuSecond(), b.perCpuSecond(), fraction),
                logInterpolate(a.p50Us(), b.p50Us(), fraction),
                logInterpolate(a.p99Us(), b.p99Us(), fraction),
                logInterpolate(a.steadyP99Us(), b.steadyP99Us(), fraction));
    }

    private static double logInterpolate(double a, double b, double fraction) {
        return Math.exp(Math.log(a) * (1 - fraction) + Math.log(b) * fraction);
    }

    private static double median(List<Double> values) {
        double[] sorted = values.stream().mapToDouble(Double::doubleValue).toArray();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
