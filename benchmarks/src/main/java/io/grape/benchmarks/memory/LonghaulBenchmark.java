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
 * Three nodes with the heap of {@code ./grape} take writes and searches at a steady rate; after a warm-up it is counted what they allocate,
 * how often they collect and for how long, and how their memory grows. Then they are left alone.
 *
 * <p>The warm-up ends with a collection: otherwise it would be chance how full it leaves the heap, and so whether the stretch has one. How
 * long the heap lasts at the rate that was measured is a column of its own.
 *
 * <p>Metrics are asked for at the ends of the stretch and ten times in it; what answering costs is part of what is measured.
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
            Column.higher("minutes between two at that rate", 1),
            Column.lower("longest pause ms", 1),
            Column.lower("pauses in all ms", 1),
            new Column("heap used MiB", 1),
            Column.lower("resident growth MiB", 1),
            new Column("resident MiB", 0),
            Column.lower("CPU % of a core", 1),
            Column.lower("idle CPU % of a core", 2));

    private final Settings settings;
    private final PrintWriter progress;

    /**
     * How much of it.
     *
     * @param minutes       that are measured
     * @param warmUpMinutes before
     * @param writes        a second, of one point each, of a set that is written over and over
     * @param searches      a second
     * @param points        of that set
     * @param idleSeconds   over which the nodes are watched when they are left alone
     * @param profile       whether the JVMs record what allocates, into {@code node-PID.jfr}; that allocates itself
     */
    public record Settings(
            double minutes,
            double warmUpMinutes,
            int writes,
            int searches,
            int points,
            double idleSeconds,
            boolean profile) {}

    /** What is known of one node at one moment. */
    private record Sample(double heapUsed, double allocated, double edenBytes, ProcStat process) {}

    private LonghaulBenchmark(Settings settings, PrintWriter progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Runs it.
     *
     * @param directory on the disk to measure; what is made there is removed, but for recordings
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
        say("warm-up, " + settings.warmUpMinutes() + " minutes");
        writes.run(settings.warmUpMinutes() * 60);

        // The first page of metrics loads its classes, and belongs to the warm-up.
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
            say(String.format(Locale.ROOT, "%d of %d stretches, write p99 %.2f ms", i + 1, SAMPLES, last.millis(99)));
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
        return new Report("Long haul", COLUMNS)
                .facts(Machine.describe(home))
                .fact(
                        "nodes",
                        "3 processes on this machine, policy force, " + String.join(" ", BenchCluster.DEFAULT_HEAP))
                .fact(
                        "load",
                        settings.writes() + " writes/s over " + settings.points() + " points of " + DIMENSION
                                + " components, and " + settings.searches() + " searches/s, open loop")
                .fact(
                        "measured",
                        String.format(
                                Locale.ROOT,
                                "%.0f s after %.1f minutes of warm-up and a collection",
                                seconds,
                                settings.warmUpMinutes()))
                .fact("not answered", failed + " writes, " + searched.failed() + " searches")
                .fact("search p99, warm-up included", String.format(Locale.ROOT, "%.2f ms", searched.millis(99)))
                .fact("idle", settings.idleSeconds() + " s, after a third of that");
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
            // Objects begin in the space called Eden: what collections have found there, and what has come since the
            // last one.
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
