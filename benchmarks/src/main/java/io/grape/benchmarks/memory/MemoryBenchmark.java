package io.grape.benchmarks.memory;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.harness.Scrape;
import io.grape.benchmarks.report.LineChart;
import io.grape.benchmarks.report.LineChart.Axis;
import io.grape.benchmarks.report.Report;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Jcmd;
import io.grape.testbed.process.NodeLaunchCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures allocation rate, GC pauses and memory growth of three nodes under a steady load of writes and searches,
 * followed by their idle CPU usage. The nodes use the default heap of {@code ./grape}.
 *
 * <p>The warm-up ends with a forced GC, so that the number of measured collections does not depend on how full the
 * warm-up left the heap. The report also gives the expected interval between collections at the measured allocation
 * rate.
 *
 * <p>Metrics are scraped at the start and ten more times during the measurement. The results include the cost of
 * scraping.
 */
@Command(
        name = "memory",
        description = "Measures allocation, garbage collection and memory use under steady load and when idle.")
public final class MemoryBenchmark extends ClusterBenchmark {
    private static final int NODES = 3;
    private static final int DIMENSION = 100;
    private static final int SAMPLES = 10;

    @Option(names = "--minutes", description = "Duration of the measurement.")
    private double minutes = 10;

    @Option(names = "--warm-up", description = "Warm-up time in minutes.")
    private double warmUpMinutes = 3;

    @Option(names = "--writes", description = "Writes per second.")
    private int writesPerSecond = 200;

    @Option(names = "--searches", description = "Searches per second.")
    private int searchesPerSecond = 50;

    @Option(names = "--points", description = "Number of points, which are overwritten repeatedly.")
    private int points = 20_000;

    @Option(names = "--profile", description = "Record an allocation profile to node-PID.jfr in --dir. This allocates.")
    private boolean profile;

    @Option(names = "--idle-seconds", description = "Duration of the idle CPU measurement.")
    private double idleSeconds = 30;

    private final Report report = new Report("Memory under sustained load");
    private final LineChart heap = report.chart("Heap in use", Axis.linear("minutes"), Axis.linear("MiB"));
    private final LineChart resident = report.chart("Resident memory", Axis.linear("minutes"), Axis.linear("MiB"));

    /** The state of one node at one point in time. */
    private record Sample(String name, Scrape metrics, ProcStat process, GcLog gcLog) {
        double heapMib() {
            return metrics.sum("jvm_memory_used_bytes", "area=\"heap\"") / ProcStat.MIB;
        }

        double residentMib() {
            return process.residentBytes() / ProcStat.MIB;
        }

        /** Returns the Eden usage counted by past collections plus the current Eden usage. */
        double allocatedBytes() {
            return metrics.sum("jvm_memory_pool_allocated_bytes_total", "Eden")
                    + metrics.sum("jvm_memory_pool_used_bytes", "Eden");
        }
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of(
                "--minutes",
                0.02,
                "--warm-up",
                0.005,
                "--writes",
                50,
                "--searches",
                10,
                "--points",
                100,
                "--idle-seconds",
                0.1);
    }

    @Override
    protected void measure(Path home) throws IOException {
        List<String> options = new ArrayList<>(List.of("-Xlog:gc:file=" + home.resolve("gc-%p.log") + ":uptime"));
        if (profile) {
            options.add("-XX:StartFlightRecording=settings=profile,filename=" + home.resolveSibling("node-%p.jfr"));
        }
        report.metadata("nodes", NODES + " processes on this machine, sync policy force, default heap")
                .metadata(
                        "load",
                        writesPerSecond + " writes/s over " + points + " points with " + DIMENSION + " dimensions, and "
                                + searchesPerSecond + " searches/s, open loop")
                .metadata("measured", minutes + " minutes, after " + warmUpMinutes + " of warm-up and a forced GC")
                .metadata("idle", idleSeconds + " s, after settling for a third of that time");
        try (BenchCluster cluster = BenchCluster.ofNodes(NODES)
                .program(NodeLaunchCommand.of(options))
                .start(home)) {
            BenchCollection writer = cluster.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
            BenchCollection searcher =
                    new BenchCollection(cluster.connect(config -> config).on("points"));
            writer.load(points, writer::randomVector);
            try (var searches = searcher.searches(searchesPerSecond).start();
                    var writes = writer.overwrites(writesPerSecond, points).start()) {
                observe(cluster, home);
                Outcome searched = searches.finish();
                report.metadata(
                                "not answered",
                                writes.finish().failed() + " writes, " + searched.failed() + " searches")
                        .metadata(
                                "search p99, warm-up included",
                                String.format(Locale.ROOT, "%.2f ms", searched.percentileMs(99)));
            }
            BenchCluster.pause(idleSeconds / 3);
            double[] idlePercent = cluster.cpuPercent(idleSeconds);
            for (int node = 1; node <= NODES; node++) {
                report.row("node " + node).lower("idle CPU % of a core", 2, idlePercent[node - 1]);
            }
        }
        publish(report, "memory");
    }

    private void observe(BenchCluster cluster, Path home) throws IOException {
        progress("Warming up for %s minutes", warmUpMinutes);
        BenchCluster.pause(warmUpMinutes * 60);
        for (int node = 1; node <= NODES; node++) {
            cluster.scrape(node); // the first scrape loads classes
            Jcmd.run(cluster.processes().pid(node), "GC.run");
        }
        List<Sample> first = sample(cluster, home, 0);
        List<Sample> last = first;
        long startNs = System.nanoTime();
        for (int i = 1; i <= SAMPLES; i++) {
            BenchCluster.pause(minutes * 60 / SAMPLES);
            last = sample(cluster, home, minutes * i / SAMPLES);
            progress("Interval %d of %d", i, SAMPLES);
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        for (int i = 0; i < NODES; i++) {
            addRow(first.get(i), last.get(i), seconds);
        }
    }

    private List<Sample> sample(BenchCluster cluster, Path home, double minute) throws IOException {
        List<Sample> samples = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            GcLog gcLog = GcLog.read(home.resolve("gc-" + cluster.processes().pid(node) + ".log"));
            Sample sample = new Sample("node " + node, cluster.scrape(node), cluster.usage(node), gcLog);
            heap.add(sample.name(), minute, sample.heapMib());
            resident.add(sample.name(), minute, sample.residentMib());
            samples.add(sample);
        }
        return samples;
    }

    private void addRow(Sample first, Sample last, double seconds) {
        double bytesPerSecond = (last.allocatedBytes() - first.allocatedBytes()) / seconds;
        double edenBytes = last.metrics().sum("jvm_memory_pool_committed_bytes", "Eden");
        double cpuSeconds = last.process().cpuSeconds() - first.process().cpuSeconds();
        GcLog gcLog = last.gcLog().skip(first.gcLog().pauses().size());
        double pausedMs =
                gcLog.pauses().stream().mapToDouble(GcLog.Pause::durationMs).sum();
        report.row(last.name())
                .lower("allocated KiB/s", 1, bytesPerSecond / 1024)
                .lower("collections", 0, gcLog.pauses().size())
                .higher("expected minutes between GCs", 1, edenBytes / bytesPerSecond / 60)
                .lower("longest pause ms", 1, gcLog.maxPauseMs())
                .lower("total pause ms", 1, pausedMs)
                .info("heap used MiB", 1, last.heapMib())
                .lower("resident growth MiB", 1, last.residentMib() - first.residentMib())
                .info("resident MiB", 0, last.residentMib())
                .lower("CPU % of a core", 1, 100 * cpuSeconds / seconds);
    }
}
