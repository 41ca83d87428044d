package io.grape.benchmarks.memory;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Config;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.cluster.ProcStat;
import io.grape.benchmarks.cluster.Scrape;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.LineChart;
import io.grape.benchmarks.report.chart.LineChart.Point;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.Jcmd;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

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
public final class MemoryBenchmark {
    private static final int DIMENSION = 100;
    private static final int K = 10;
    private static final int SAMPLES = 10;
    private static final double MIB = 1 << 20;
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final List<Column> COLUMNS = List.of(
            Column.lowerIsBetter("allocated KiB/s", 1),
            Column.lowerIsBetter("collections", 0),
            Column.higherIsBetter("expected minutes between GCs", 1),
            Column.lowerIsBetter("longest pause ms", 1),
            Column.lowerIsBetter("total pause ms", 1),
            new Column("heap used MiB", 1),
            Column.lowerIsBetter("resident growth MiB", 1),
            new Column("resident MiB", 0),
            Column.lowerIsBetter("CPU % of a core", 1),
            Column.lowerIsBetter("idle CPU % of a core", 2));

    private final Settings settings;
    private final PrintWriter progress;

    /**
     * Benchmark parameters.
     *
     * @param minutes duration of the measurement
     * @param warmUpMinutes duration of the warm-up
     * @param writesPerSecond single-point writes per second
     * @param searchesPerSecond searches per second
     * @param points size of the set of points that is repeatedly overwritten
     * @param idleSeconds duration of the idle CPU measurement
     * @param profile whether to record an allocation profile to {@code node-PID.jfr}; recording itself allocates
     */
    public record Settings(
            double minutes,
            double warmUpMinutes,
            int writesPerSecond,
            int searchesPerSecond,
            int points,
            double idleSeconds,
            boolean profile) {}

    /** Memory and CPU usage of one node at one point in time. */
    private record Sample(double heapUsed, double allocated, double edenBytes, ProcStat process) {}

    private MemoryBenchmark(Settings settings, PrintWriter progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; node data is deleted afterwards, while recordings
     *     are kept
     * @throws IOException if a process fails
     */
    public static Report run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path workDir = Directories.recreate(directory.toAbsolutePath());
        try {
            return new MemoryBenchmark(settings, progress).measure(workDir);
        } finally {
            Directories.deleteRecursively(workDir.resolve("nodes"));
        }
    }

    private Report measure(Path workDir) throws IOException {
        List<String> options = new ArrayList<>(List.of("-Xlog:gc:file=" + workDir.resolve("gc-%p.log") + ":uptime"));
        if (settings.profile()) {
            options.add("-XX:StartFlightRecording=settings=profile,filename=" + workDir.resolve("node-%p.jfr"));
        }
        try (BenchCluster cluster =
                BenchCluster.start(workDir.resolve("nodes"), Config.THREE_NODES.withOptions(options))) {
            try (GrapeClient client = cluster.connect(REQUEST_TIMEOUT);
                    GrapeClient searcher = cluster.connect(REQUEST_TIMEOUT)) {
                return measure(workDir, cluster, client, searcher);
            }
        }
    }

    private Report measure(Path workDir, BenchCluster cluster, GrapeClient client, GrapeClient searcher)
            throws IOException {
        CollectionInfo points = cluster.createCollection(client, "points", DIMENSION, Metric.EUCLIDEAN);
        cluster.awaitWritable(client, points, settings.points());
        OpenLoop writes = writeLoad(client, points);
        AtomicBoolean stop = new AtomicBoolean();
        OpenLoop searches = searchLoad(searcher, points);
        Outcome[] searchResult = new Outcome[1];
        Thread searchThread = new Thread(() -> searchResult[0] = searches.runUntil(stop::get), "searches");
        searchThread.setDaemon(true);
        searchThread.start();
        printProgress("Warming up for " + settings.warmUpMinutes() + " minutes");
        writes.run(settings.warmUpMinutes() * 60);

        // The first scrape loads classes, so run it as part of the warm-up.
        sampleNodes(cluster);
        List<Integer> gcCountsBefore = new ArrayList<>();
        for (int node = 1; node <= cluster.size(); node++) {
            Jcmd.run(cluster.processes().pid(node), "GC.run");
            gcCountsBefore.add(gcLog(workDir, cluster, node).pauses().size());
        }
        List<List<Sample>> samples = new ArrayList<>();
        samples.add(sampleNodes(cluster));
        long startNs = System.nanoTime();
        long failed = 0;
        Outcome last = null;
        for (int i = 0; i < SAMPLES; i++) {
            last = writes.run(settings.minutes() * 60 / SAMPLES);
            failed += last.failed();
            samples.add(sampleNodes(cluster));
            printProgress(String.format(
                    Locale.ROOT, "Interval %d of %d: write p99 %.2f ms", i + 1, SAMPLES, last.percentileMs(99)));
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        stop.set(true);
        join(searchThread);
        List<GcLog> gcLogs = new ArrayList<>();
        for (int node = 1; node <= cluster.size(); node++) {
            gcLogs.add(gcLog(workDir, cluster, node).skip(gcCountsBefore.get(node - 1)));
        }
        double[] idleCpuPercent = measureIdleCpu(cluster);
        Report report = newReport(workDir, seconds, failed, searchResult[0]);
        for (int node = 0; node < cluster.size(); node++) {
            addRow(report, node, samples, gcLogs.get(node), seconds, idleCpuPercent[node]);
        }
        addCharts(report, samples, seconds);
        return report;
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private void printProgress(String line) {
        progress.println(line);
        progress.flush();
    }

    private Report newReport(Path workDir, double seconds, long failed, Outcome searchResult) throws IOException {
        return new Report("Memory under sustained load", COLUMNS)
                .metadata(MachineInfo.describe(workDir))
                .metadata(
                        "nodes",
                        "3 processes on this machine, sync policy force, "
                                + String.join(" ", BenchCluster.DEFAULT_JVM_OPTIONS))
                .metadata(
                        "load",
                        settings.writesPerSecond() + " writes/s over " + settings.points() + " points with " + DIMENSION
                                + " dimensions, and " + settings.searchesPerSecond() + " searches/s, open loop")
                .metadata(
                        "measured",
                        String.format(
                                Locale.ROOT,
                                "%.0f s after %.1f minutes of warm-up and a forced GC",
                                seconds,
                                settings.warmUpMinutes()))
                .metadata("not answered", failed + " writes, " + searchResult.failed() + " searches")
                .metadata(
                        "search p99, warm-up included",
                        String.format(Locale.ROOT, "%.2f ms", searchResult.percentileMs(99)))
                .metadata("idle", settings.idleSeconds() + " s, after settling for a third of that time");
    }

    private void addRow(
            Report report, int node, List<List<Sample>> samples, GcLog gcLog, double seconds, double idleCpuPercent) {
        Sample first = samples.getFirst().get(node);
        Sample last = samples.getLast().get(node);
        double bytesPerSecond = (last.allocated() - first.allocated()) / seconds;
        report.addRow(
                "node " + (node + 1),
                bytesPerSecond / 1024,
                gcLog.pauses().size(),
                last.edenBytes() / bytesPerSecond / 60,
                gcLog.maxPauseMs(),
                gcLog.pauses().stream().mapToDouble(GcLog.Pause::durationMs).sum(),
                last.heapUsed() / MIB,
                (last.process().residentBytes() - first.process().residentBytes()) / MIB,
                last.process().residentBytes() / MIB,
                100 * (last.process().cpuSeconds() - first.process().cpuSeconds()) / seconds,
                idleCpuPercent);
    }

    private void addCharts(Report report, List<List<Sample>> samples, double seconds) {
        List<LineChart.Series> heap = new ArrayList<>();
        List<LineChart.Series> resident = new ArrayList<>();
        for (int node = 0; node < samples.getFirst().size(); node++) {
            List<Point> heapPoints = new ArrayList<>();
            List<Point> residentPoints = new ArrayList<>();
            for (int i = 0; i < samples.size(); i++) {
                double minute = seconds / 60 * i / SAMPLES;
                Sample sample = samples.get(i).get(node);
                heapPoints.add(new Point(minute, sample.heapUsed() / MIB));
                residentPoints.add(new Point(minute, sample.process().residentBytes() / MIB));
            }
            heap.add(new LineChart.Series("node " + (node + 1), heapPoints));
            resident.add(new LineChart.Series("node " + (node + 1), residentPoints));
        }
        report.addChart(new LineChart("Heap in use", Axis.linear("minutes"), Axis.linear("MiB"), heap));
        report.addChart(new LineChart("Resident memory", Axis.linear("minutes"), Axis.linear("MiB"), resident));
    }

    private OpenLoop writeLoad(GrapeClient client, CollectionInfo points) {
        PointBatch batch = new PointBatch(DIMENSION);
        float[] vector = new float[DIMENSION];
        SplittableRandom random = new SplittableRandom(1);
        return new OpenLoop(settings.writesPerSecond(), number -> {
            for (int i = 0; i < DIMENSION; i++) {
                vector[i] = (float) random.nextDouble();
            }
            batch.clear();
            return client.upsertAsync(points, batch.add(number % settings.points(), vector));
        });
    }

    private OpenLoop searchLoad(GrapeClient client, CollectionInfo points) {
        SplittableRandom random = new SplittableRandom(2);
        float[] query = new float[DIMENSION];
        return new OpenLoop(settings.searchesPerSecond(), number -> {
            for (int i = 0; i < DIMENSION; i++) {
                query[i] = (float) random.nextDouble();
            }
            return client.searchAsync(points, query, K, Consistency.LINEARIZABLE);
        });
    }

    private static GcLog gcLog(Path workDir, BenchCluster cluster, int node) throws IOException {
        return GcLog.read(workDir.resolve("gc-" + cluster.processes().pid(node) + ".log"));
    }

    private static List<Sample> sampleNodes(BenchCluster cluster) throws IOException {
        List<Sample> samples = new ArrayList<>();
        for (int node = 1; node <= cluster.size(); node++) {
            Scrape scrape = Scrape.of(cluster.processes().endpoint(node));
            double heap = scrape.sum("jvm_memory_used_bytes", "area=\"heap\"");
            // Total allocation is the Eden usage counted by past collections plus the current Eden usage.
            double allocated = scrape.sum("jvm_memory_pool_allocated_bytes_total", "pool=\"Eden")
                    + scrape.sum("jvm_memory_pool_used_bytes", "pool=\"Eden");
            samples.add(new Sample(
                    heap,
                    allocated,
                    scrape.sum("jvm_memory_pool_committed_bytes", "pool=\"Eden"),
                    ProcStat.of(cluster.processes().pid(node))));
        }
        return samples;
    }

    private double[] measureIdleCpu(BenchCluster cluster) throws IOException {
        LockSupport.parkNanos((long) (settings.idleSeconds() / 3 * 1e9));
        double[] percent = new double[cluster.size()];
        long startNs = System.nanoTime();
        for (int node = 1; node <= cluster.size(); node++) {
            percent[node - 1] = -ProcStat.of(cluster.processes().pid(node)).cpuSeconds();
        }
        LockSupport.parkNanos((long) (settings.idleSeconds() * 1e9));
        for (int node = 1; node <= cluster.size(); node++) {
            percent[node - 1] += ProcStat.of(cluster.processes().pid(node)).cpuSeconds();
            percent[node - 1] *= 100 / ((System.nanoTime() - startNs) / 1e9);
        }
        return percent;
    }
}
