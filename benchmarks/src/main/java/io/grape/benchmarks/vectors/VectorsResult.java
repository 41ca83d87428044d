package io.grape.benchmarks.vectors;

import io.grape.benchmarks.report.LineChart;
import io.grape.benchmarks.report.LineChart.Axis;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.data.VectorSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The index benchmark results for one dataset. */
public record VectorsResult(
        VectorSet set,
        Map<IndexEngine, RecallCurve> curves,
        Map<IndexEngine, IndexBuildStats> buildStats,
        Map<IndexEngine, Double> residentBytes) {
    /** Recall levels at which engines are compared. */
    static final double[] TARGET_RECALLS = {0.95, 0.99, 0.999};

    private static final double MB = 1e6;
    private static final double MIN_PLOTTED_RECALL = 0.8;

    /** Returns the dataset name. */
    public String name() {
        return set.name();
    }

    /** Returns three reports: performance at equal recall, build cost and memory, and the full {@code ef} sweep. */
    public List<Report> reports() throws IOException {
        return List.of(atEqualRecall(), buildAndMemory(), efSweep());
    }

    private Report newReport(String title, List<Column> columns) throws IOException {
        return new Report(set.name() + ": " + title, columns)
                .metadata(MachineInfo.describe(set.directory()))
                .metadata(
                        "vectors",
                        set.rows() + " with " + set.dimension() + " dimensions, "
                                + set.metric().name().toLowerCase(Locale.ROOT))
                .metadata("queries", set.queries() + " that are not stored, run on one thread, k 10");
    }

    private Report atEqualRecall() throws IOException {
        List<Column> columns = new ArrayList<>();
        for (double recall : TARGET_RECALLS) {
            String prefix = recall + ": ";
            columns.add(new Column(prefix + "ef", 0));
            columns.add(Column.higherIsBetter(prefix + "queries/s", 0));
            columns.add(Column.higherIsBetter(prefix + "per CPU s", 0));
            columns.add(new Column(prefix + "vs. best baseline", 2));
            columns.add(Column.lowerIsBetter(prefix + "p50 us", 0));
            columns.add(Column.lowerIsBetter(prefix + "p99 us", 0));
            columns.add(Column.lowerIsBetter(prefix + "steady p99 us", 0));
        }
        Report report = newReport("queries per second at equal recall@10, interpolated between ef values", columns);
        curves.forEach((engine, curve) -> {
            double[] values = new double[columns.size()];
            int column = 0;
            for (double recall : TARGET_RECALLS) {
                // A target between two others may get another strategy than either.
                RecallCurve.Point point = engine.calls() == IndexEngine.Calls.BY_TARGET
                        ? curve.firstReaching(recall)
                        : curve.atRecall(recall);
                values[column++] =
                        point.ef() == 0 || engine.calls() == IndexEngine.Calls.BY_TARGET ? Double.NaN : point.ef();
                values[column++] = point.perSecond();
                values[column++] = point.perCpuSecond();
                values[column++] = point.perCpuSecond() / bestBaseline(recall);
                for (double latency : new double[] {point.p50Us(), point.p99Us(), point.steadyP99Us()}) {
                    values[column++] = engine.calls() == IndexEngine.Calls.BATCH ? Double.NaN : latency;
                }
            }
            report.addRow(engine.label(), values);
        });
        plot(
                report.chart(
                        set.name() + ": throughput vs. recall, one thread",
                        Axis.linear("recall@10"),
                        Axis.logarithmic("queries per second")),
                RecallCurve.Point::perSecond);
        plot(
                report.chart(
                        set.name() + ": p99 latency vs. recall",
                        Axis.linear("recall@10"),
                        Axis.logarithmic("p99, microseconds")),
                RecallCurve.Point::p99Us);
        report.metadata("batch", "all queries in one call from Python; the other rows make one call per query");
        report.metadata(
                "recall target", "not interpolated; in the sweep of ef values, the target is given in thousandths");
        return report.metadata("vs. best baseline", "queries per CPU second relative to the fastest other engine")
                .metadata("steady p99", "p99 of the per-query median latencies, which filters out system noise");
    }

    /** Adds one line per engine, omitting points below the minimum plotted recall. */
    private void plot(LineChart chart, ToDoubleFunction<RecallCurve.Point> value) {
        curves.values()
                .forEach(curve -> curve.points().stream()
                        .filter(point -> point.recall() >= MIN_PLOTTED_RECALL)
                        .forEach(point -> chart.add(curve.label(), point.recall(), value.applyAsDouble(point))));
    }

    /** Returns the queries per CPU second of the fastest baseline at a recall, or NaN if no baseline reaches it. */
    double bestBaseline(double recall) {
        return curves.entrySet().stream()
                .filter(entry -> !entry.getKey().isGrape())
                .mapToDouble(entry -> entry.getValue().atRecall(recall).perCpuSecond())
                .filter(Double::isFinite)
                .max()
                .orElse(Double.NaN);
    }

    private Report buildAndMemory() throws IOException {
        Report report = newReport(
                        "build and memory",
                        List.of(
                                new Column("threads", 0),
                                Column.lowerIsBetter("build s", 1),
                                Column.lowerIsBetter("CPU s", 1),
                                new Column("load when built", 1),
                                Column.lowerIsBetter("files MB", 1),
                                new Column("size vs. raw vectors", 2),
                                Column.lowerIsBetter("resident MB", 0)))
                .metadata("raw vectors", String.format(Locale.ROOT, "%.1f MB", set.rawBytes() / MB));
        buildStats.forEach((engine, index) -> report.addRow(
                engine.label(),
                engine.buildThreads(),
                index.wallSeconds(),
                index.cpuSeconds(),
                index.loadAverage(),
                index.bytes() / MB,
                index.bytes() / set.rawBytes(),
                residentBytes.getOrDefault(engine, Double.NaN) / MB));
        return report;
    }

    private Report efSweep() throws IOException {
        Report report = newReport(
                "ef sweep",
                List.of(
                        Column.higherIsBetter("recall@10", 4),
                        Column.higherIsBetter("queries/s", 0),
                        Column.higherIsBetter("per CPU s", 0),
                        Column.lowerIsBetter("p50 us", 0),
                        Column.lowerIsBetter("p99 us", 0),
                        Column.lowerIsBetter("steady p99 us", 0)));
        for (RecallCurve curve : curves.values()) {
            for (RecallCurve.Point point : curve.points()) {
                report.addRow(
                        curve.label() + ", ef " + point.ef(),
                        point.recall(),
                        point.perSecond(),
                        point.perCpuSecond(),
                        point.p50Us(),
                        point.p99Us(),
                        point.steadyP99Us());
            }
        }
        return report;
    }
}
