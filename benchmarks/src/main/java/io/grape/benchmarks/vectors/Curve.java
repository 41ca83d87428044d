package io.grape.benchmarks.vectors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Recall, throughput and latency of one engine at each {@code ef}, aggregated over all rounds. */
final class Curve {
    private final String label;
    private final List<Tally> tallies = new ArrayList<>();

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
            int beam,
            double recall,
            double perSecond,
            double perCpuSecond,
            double p50Us,
            double p99Us,
            double steadyP99Us) {}

    /** Samples from all rounds at one {@code ef}. */
    private static final class Tally {
        private final int beam;
        private final Histogram latencyNs = new Histogram(TimeUnit.MINUTES.toNanos(1), 3);
        private final List<long[]> rounds = new ArrayList<>();
        private final List<Double> perSecond = new ArrayList<>();
        private final List<Double> perCpuSecond = new ArrayList<>();
        private double recall;

        Tally(int beam) {
            this.beam = beam;
        }

        Point point() {
            return new Point(
                    beam,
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

    Curve(String label, int[] beams) {
        this.label = label;
        for (int beam : beams) {
            tallies.add(new Tally(beam));
        }
    }

    String label() {
        return label;
    }

    /** Records one round for the {@code ef} value at the given index. */
    void add(int place, DriverProcess.Pass pass, double recall) {
        Tally tally = tallies.get(place);
        int queries = pass.latenciesNs().length;
        tally.recall = recall;
        tally.perSecond.add(queries * 1e9 / pass.spent().wallNs());
        tally.perCpuSecond.add(queries * 1e9 / pass.spent().cpuNs());
        tally.rounds.add(pass.latenciesNs());
        for (long latency : pass.latenciesNs()) {
            tally.latencyNs.recordValue(latency);
        }
    }

    /** Returns one point per measured {@code ef}. */
    List<Point> points() {
        return tallies.stream()
                .filter(tally -> !tally.perSecond.isEmpty())
                .map(Tally::point)
                .toList();
    }

    /**
     * Returns the results at a target recall by log-linear interpolation between the neighbouring points. Returns the
     * lowest-recall point if it already meets the target, or NaN values if no point does.
     */
    Point at(double recall) {
        List<Point> points = new ArrayList<>(points());
        points.sort(Comparator.comparingDouble(Point::recall));
        Point below = null;
        for (Point point : points) {
            if (point.recall() >= recall) {
                return below == null ? point : between(below, point, recall);
            }
            below = point;
        }
        return new Point(0, recall, Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);
    }

    private static Point between(Point a, Point b, double recall) {
        double share = (recall - a.recall()) / (b.recall() - a.recall());
        return new Point(
                (int) Math.round(blend(a.beam(), b.beam(), share)),
                recall,
                blend(a.perSecond(), b.perSecond(), share),
                blend(a.perCpuSecond(), b.perCpuSecond(), share),
                blend(a.p50Us(), b.p50Us(), share),
                blend(a.p99Us(), b.p99Us(), share),
                blend(a.steadyP99Us(), b.steadyP99Us(), share));
    }

    private static double blend(double a, double b, double share) {
        return Math.exp(Math.log(a) * (1 - share) + Math.log(b) * share);
    }

    private static double median(List<Double> values) {
        double[] sorted = values.stream().mapToDouble(Double::doubleValue).toArray();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
