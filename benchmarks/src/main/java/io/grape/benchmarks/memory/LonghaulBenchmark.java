package io.grape.benchmarks.memory;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Wanted;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.cluster.ProcStat;
import io.grape.benchmarks.cluster.Scrape;
import io.grape.benchmarks.process.Jcmd;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.LineChart;
import io.grape.benchmarks.report.chart.LineChart.Point;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.codecs.sbe.Metric;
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
public final class LonghaulBenchmark {
    private static final int DIMENSION = 100;
    private static final int K = 10;
    private static final int SAMPLES = 10;
    private static final double MIB = 1 << 20;
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final List<Column> COLUMNS = List.of(
            Column.lower("allocated KiB/s", 1),
            Column.lower("collections", 0),
            Column.higher("expected minutes between GCs", 1),
            Column.lower("longest pause ms", 1),
            Column.lower("total pause ms", 1),
            new Column("heap used MiB", 1),
            Column.lower("resident growth MiB", 1),
            new Column("resident MiB", 0),
            Column.lower("CPU % of a core", 1),
            Column.lower("idle CPU % of a core", 2));

    private final Settings settings;
    private final PrintWriter progress;

    /**
     * Benchmark parameters.
     *
     * @param minutes duration of the measurement
     * @param warmUpMinutes duration of the warm-up
     * @param writes single-point writes per second
     * @param searches searches per second
     * @param points size of the set of points that is repeatedly overwritten
     * @param idleSeconds duration of the idle CPU measurement
     * @param profile whether to record an allocation profile to {@code node-PID.jfr}; recording itself allocates
     */
    public record Settings(
            double minutes,
            double warmUpMinutes,
            int writes,
            int searches,
            int points,
            double idleSeconds,
            boolean profile) {}

    /** Memory and CPU usage of one node at one point in time. */
    private record Sample(double heapUsed, double allocated, double edenBytes, ProcStat process) {}

    private LonghaulBenchmark(Settings settings, PrintWriter progress) {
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
        Path home = Directories.fresh(directory.toAbsolutePath());
        try {
            return new LonghaulBenchmark(settings, progress).measure(home);
        } finally {
            Directories.remove(home.resolve("nodes"));
        }
    }

    private Report measure(Path home) throws IOException {
        List<String> options = new ArrayList<>(List.of("-Xlog:gc:file=" + home.resolve("gc-%p.log") + ":uptime"));
        if (settings.profile()) {
            options.add("-XX:StartFlightRecording=settings=profile,filename=" + home.resolve("node-%p.jfr"));
        }
        try (BenchCluster cluster = BenchCluster.start(home.resolve("nodes"), Wanted.THREE.withOptions(options))) {
            try (GrapeClient client = cluster.connect(REQUEST_TIMEOUT);
                    GrapeClient searcher = cluster.connect(REQUEST_TIMEOUT)) {
                return measure(home, cluster, client, searcher);
            }
        }
    }

    private Report measure(Path home, BenchCluster cluster, GrapeClient client, GrapeClient searcher)
            throws IOException {
        CollectionInfo points = cluster.collection(client, "points", DIMENSION, Metric.EUCLIDEAN);
        cluster.awaitWritable(client, points, settings.points());
        OpenLoop writes = writes(client, points);
        AtomicBoolean stop = new AtomicBoolean();
        OpenLoop searches = searches(searcher, points);
        Outcome[] searched = new Outcome[1];
        Thread beside = new Thread(() -> searched[0] = searches.until(stop::get), "searches");
        beside.setDaemon(true);
        beside.start();
        say("Warming up for " + settings.warmUpMinutes() + " minutes");
        writes.run(settings.warmUpMinutes() * 60);

        // The first scrape loads classes, so run it as part of the warm-up.
        samples(cluster);
        List<Integer> collectionsBefore = new ArrayList<>();
        for (int node = 1; node <= cluster.size(); node++) {
            Jcmd.run(cluster.processes().pid(node), "GC.run");
            collectionsBefore.add(gcLog(home, cluster, node).pauses().size());
        }
        List<List<Sample>> samples = new ArrayList<>();
        samples.add(samples(cluster));
        long beginNs = System.nanoTime();
        long failed = 0;
        Outcome last = null;
        for (int i = 0; i < SAMPLES; i++) {
            last = writes.run(settings.minutes() * 60 / SAMPLES);
            failed += last.failed();
            samples.add(samples(cluster));
            say(String.format(Locale.ROOT, "Interval %d of %d: write p99 %.2f ms", i + 1, SAMPLES, last.millis(99)));
        }
        double seconds = (System.nanoTime() - beginNs) / 1e9;
        stop.set(true);
        join(beside);
        List<GcLog> collections = new ArrayList<>();
        for (int node = 1; node <= cluster.size(); node++) {
            collections.add(gcLog(home, cluster, node).after(collectionsBefore.get(node - 1)));
        }
        double[] idle = idle(cluster);
        Report report = report(home, seconds, failed, searched[0]);
        for (int node = 0; node < cluster.size(); node++) {
            row(report, node, samples, collections.get(node), seconds, idle[node]);
        }
        charts(report, samples, seconds);
        return report;
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException wakeUp) {
            Thread.currentThread().interrupt();
        }
    }

    private void say(String line) {
        progress.println(line);
        progress.flush();
    }

    private Report report(Path home, double seconds, long failed, Outcome searched) throws IOException {
        return new Report("Memory under sustained load", COLUMNS)
                .facts(Machine.describe(home))
                .fact(
                        "nodes",
                        "3 processes on this machine, sync policy force, " + String.join(" ", BenchCluster.DEFAULT_HEAP))
                .fact(
                        "load",
                        settings.writes() + " writes/s over " + settings.points() + " points with " + DIMENSION + " dimensions, and " + settings.searches() + " searches/s, open loop")
                .fact(
                        "measured",
                        String.format(
                                Locale.ROOT,
                                "%.0f s after %.1f minutes of warm-up and a forced GC",
                                seconds,
                                settings.warmUpMinutes()))
                .fact("not answered", failed + " writes, " + searched.failed() + " searches")
                .fact("search p99, warm-up included", String.format(Locale.ROOT, "%.2f ms", searched.millis(99)))
                .fact("idle", settings.idleSeconds() + " s, after settling for a third of that time");
    }

    private void row(
            Report report, int node, List<List<Sample>> samples, GcLog collections, double seconds, double idle) {
        Sample first = samples.getFirst().get(node);
        Sample last = samples.getLast().get(node);
        double bytesPerS = (last.allocated() - first.allocated()) / seconds;
        report.row(
                "node " + (node + 1),
                bytesPerS / 1024,
                collections.pauses().size(),
                last.edenBytes() / bytesPerS / 60,
                collections.longestMs(),
                collections.pauses().stream().mapToDouble(GcLog.Pause::ms).sum(),
                last.heapUsed() / MIB,
                (last.process().residentBytes() - first.process().residentBytes()) / MIB,
                last.process().residentBytes() / MIB,
                100 * (last.process().cpuSeconds() - first.process().cpuSeconds()) / seconds,
                idle);
    }

    private void charts(Report report, List<List<Sample>> samples, double seconds) {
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
        report.chart(new LineChart("Heap in use", Axis.linear("minutes"), Axis.linear("MiB"), heap));
        report.chart(new LineChart("Resident memory", Axis.linear("minutes"), Axis.linear("MiB"), resident));
    }

    private OpenLoop writes(GrapeClient client, CollectionInfo points) {
        PointBatch batch = new PointBatch(DIMENSION);
        float[] vector = new float[DIMENSION];
        SplittableRandom random = new SplittableRandom(1);
        return new OpenLoop(settings.writes(), number -> {
            for (int i = 0; i < DIMENSION; i++) {
                vector[i] = (float) random.nextDouble();
            }
            batch.clear();
            return client.upsertAsync(points, batch.add(number % settings.points(), vector));
        });
    }

    private OpenLoop searches(GrapeClient client, CollectionInfo points) {
        SplittableRandom random = new SplittableRandom(2);
        float[] query = new float[DIMENSION];
        return new OpenLoop(settings.searches(), number -> {
            for (int i = 0; i < DIMENSION; i++) {
                query[i] = (float) random.nextDouble();
            }
            return client.searchAsync(points, query, K, Consistency.LINEARIZABLE);
        });
    }

    private static GcLog gcLog(Path home, BenchCluster cluster, int node) throws IOException {
        return GcLog.read(home.resolve("gc-" + cluster.processes().pid(node) + ".log"));
    }

    private static List<Sample> samples(BenchCluster cluster) throws IOException {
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

    private double[] idle(BenchCluster cluster) throws IOException {
        LockSupport.parkNanos((long) (settings.idleSeconds() / 3 * 1e9));
        double[] percent = new double[cluster.size()];
        long beginNs = System.nanoTime();
        for (int node = 1; node <= cluster.size(); node++) {
            percent[node - 1] = -ProcStat.of(cluster.processes().pid(node)).cpuSeconds();
        }
        LockSupport.parkNanos((long) (settings.idleSeconds() * 1e9));
        for (int node = 1; node <= cluster.size(); node++) {
            percent[node - 1] += ProcStat.of(cluster.processes().pid(node)).cpuSeconds();
            percent[node - 1] *= 100 / ((System.nanoTime() - beginNs) / 1e9);
        }
        return percent;
    }
}
