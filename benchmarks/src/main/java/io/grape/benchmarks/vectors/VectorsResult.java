package io.grape.benchmarks.vectors;

import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.LineChart;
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
        Map<Contender, Curve> curves,
        Map<Contender, BuiltIndex> built,
        Map<Contender, Double> residentBytes) {
    /** Recall levels at which engines are compared. */
    static final double[] RECALLS = {0.90, 0.95, 0.99};

    private static final double MB = 1e6;
    private static final double LEAST_DRAWN = 0.8;

    /** Returns the dataset name. */
    public String name() {
        return set.name();
    }

    /** Returns three reports: performance at equal recall, build cost and memory, and the full {@code ef} sweep. */
    public List<Report> reports() throws IOException {
        return List.of(atEqualRecall(), buildAndMemory(), allBeams());
    }

    private Report report(String title, List<Column> columns) throws IOException {
        return new Report(set.name() + ": " + title, columns)
                .facts(Machine.describe(set.directory()))
                .fact(
                        "vectors",
                        set.rows() + " with " + set.dimension() + " dimensions, " + set.metric().name().toLowerCase(Locale.ROOT))
                .fact("queries", set.queries() + " held out, run sequentially on one thread, k 10");
    }

    private Report atEqualRecall() throws IOException {
        List<Column> columns = new ArrayList<>();
        for (double recall : RECALLS) {
            String prefix = recall + ": ";
            columns.add(new Column(prefix + "beam", 0));
            columns.add(Column.higher(prefix + "queries/s", 0));
            columns.add(Column.higher(prefix + "per CPU s", 0));
            columns.add(new Column(prefix + "vs. best baseline", 2));
            columns.add(Column.lower(prefix + "p50 us", 0));
            columns.add(Column.lower(prefix + "p99 us", 0));
            columns.add(Column.lower(prefix + "steady p99 us", 0));
        }
        Report report = report("queries per second at equal recall@10, interpolated between ef values", columns);
        curves.forEach((contender, curve) -> {
            double[] figures = new double[columns.size()];
            int column = 0;
            for (double recall : RECALLS) {
                Curve.Point point = curve.at(recall);
                figures[column++] = point.beam() == 0 ? Double.NaN : point.beam();
                figures[column++] = point.perSecond();
                figures[column++] = point.perCpuSecond();
                figures[column++] = point.perCpuSecond() / bestPeer(recall);
                figures[column++] = point.p50Us();
                figures[column++] = point.p99Us();
                figures[column++] = point.steadyP99Us();
            }
            report.row(contender.label(), figures);
        });
        report.chart(new LineChart(
                set.name() + ": throughput vs. recall, one thread",
                Axis.linear("recall@10"),
                Axis.logarithmic("queries per second"),
                lines(Curve.Point::perSecond)));
        report.chart(new LineChart(
                set.name() + ": p99 latency vs. recall",
                Axis.linear("recall@10"),
                Axis.logarithmic("p99, microseconds"),
                lines(Curve.Point::p99Us)));
        return report.fact("vs. best baseline", "queries per CPU second relative to the fastest other engine")
                .fact("steady p99", "p99 of the per-query median latencies, which filters out system noise");
    }

    /** Returns one series per engine, omitting points below the minimum plotted recall. */
    private List<LineChart.Series> lines(ToDoubleFunction<Curve.Point> figure) {
        return curves.values().stream()
                .map(curve -> new LineChart.Series(
                        curve.label(),
                        curve.points().stream()
                                .filter(point -> point.recall() >= LEAST_DRAWN)
                                .map(point -> new LineChart.Point(point.recall(), figure.applyAsDouble(point)))
                                .toList()))
                .toList();
    }

    /** Returns the queries per CPU second of the fastest baseline at a recall, or NaN if no baseline reaches it. */
    double bestPeer(double recall) {
        return curves.entrySet().stream()
                .filter(entry -> !entry.getKey().isOurs())
                .mapToDouble(entry -> entry.getValue().at(recall).perCpuSecond())
                .filter(Double::isFinite)
                .max()
                .orElse(Double.NaN);
    }

    private Report buildAndMemory() throws IOException {
        Report report = report(
                        "build and memory",
                        List.of(
                                new Column("threads", 0),
                                Column.lower("build s", 1),
                                Column.lower("CPU s", 1),
                                new Column("load when built", 1),
                                Column.lower("files MB", 1),
                                new Column("size vs. raw vectors", 2),
                                Column.lower("resident MB", 0)))
                .fact("raw vectors", String.format(Locale.ROOT, "%.1f MB", set.rawBytes() / MB));
        built.forEach((contender, index) -> report.row(
                contender.label(),
                contender.threads(),
                index.wallSeconds(),
                index.cpuSeconds(),
                index.loadAverage(),
                index.bytes() / MB,
                index.bytes() / set.rawBytes(),
                residentBytes.getOrDefault(contender, Double.NaN) / MB));
        return report;
    }

    private Report allBeams() throws IOException {
        Report report = report(
                "ef sweep",
                List.of(
                        Column.higher("recall@10", 4),
                        Column.higher("queries/s", 0),
                        Column.higher("per CPU s", 0),
                        Column.lower("p50 us", 0),
                        Column.lower("p99 us", 0),
                        Column.lower("steady p99 us", 0)));
        for (Curve curve : curves.values()) {
            for (Curve.Point point : curve.points()) {
                report.row(
                        curve.label() + ", ef " + point.beam(),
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
