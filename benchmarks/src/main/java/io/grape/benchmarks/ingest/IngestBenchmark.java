package io.grape.benchmarks.ingest;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Wanted;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.ProcStat;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.cli.ingest.IngestProgress;
import io.grape.cli.ingest.IngestResult;
import io.grape.cli.ingest.IngestRun;
import io.grape.cli.ingest.IngestSettings;
import io.grape.cli.ingest.format.ReadOptions;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.sbe.Metric;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/** Measures how fast {@code grape ingest} imports a file into one node and into three. Each round starts a new cluster. */
public final class IngestBenchmark {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int MOST_NODES = 3;
    private static final String COLLECTION = "points";
    private static final List<Column> COLUMNS = List.of(
            Column.higher("points/s", 0),
            Column.lower("seconds", 1),
            Column.lower("CPU us/point", 1));

    private final Path home;
    private final Settings settings;
    private final PrintWriter progress;
    /** Results of each round, by row name. */
    private final Map<String, List<double[]>> rounds = new LinkedHashMap<>();

    /**
     * Benchmark parameters.
     *
     * @param points number of points to import
     * @param dimension vector dimension
     * @param rounds number of rounds per cluster size, interleaved
     * @param inFlight maximum number of unacknowledged writes
     */
    public record Settings(int points, int dimension, int rounds, int inFlight) {
    }

    private IngestBenchmark(Path home, Settings settings, PrintWriter progress) {
        this.home = home;
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; files created in it are deleted afterwards
     * @param progress receives one line per import
     * @throws IOException if a process or the disk fails
     */
    public static Report run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path home = directory.toAbsolutePath().resolve("ingest");
        Directories.remove(home);
        Files.createDirectories(home);
        try {
            return new IngestBenchmark(home, settings, progress).measure();
        } finally {
            Directories.remove(home);
        }
    }

    private Report measure() throws IOException {
        Path file = writeFile();
        for (int round = 0; round < settings.rounds(); round++) {
            ingest(1, file);
            ingest(MOST_NODES, file);
        }
        Report report = new Report("File import", COLUMNS)
                .facts(Machine.describe(home))
                .fact("points", settings.points() + " with " + settings.dimension() + " dimensions")
                .fact("requests in flight", Integer.toString(settings.inFlight()))
                .fact("nodes", "processes that share this machine and disk, sync policy force");
        rounds.forEach(report::rounds);
        return report;
    }

    private static String cluster(int nodes) {
        return nodes == 1 ? "one node" : nodes + " nodes, " + nodes + " replicas";
    }

    /** Imports the file twice: first into a cold cluster, then again after JIT warm-up. */
    private void ingest(int nodes, Path file) throws IOException {
        Path directory = home.resolve("nodes");
        Wanted wanted = new Wanted(nodes, 0, 0, 0, "force", BenchCluster.DEFAULT_HEAP, "");
        try (BenchCluster cluster = BenchCluster.start(directory, wanted);
                GrapeClient client = cluster.connect(PATIENCE)) {
            ingest(cluster, client, file, cluster(nodes) + ", just started");
            client.dropCollection(COLLECTION);
            cluster.awaitWarm();
            ingest(cluster, client, file, cluster(nodes));
        } finally {
            Directories.remove(directory);
        }
    }

    private void ingest(BenchCluster cluster, GrapeClient client, Path file, String name) throws IOException {
        client.createCollection(COLLECTION, settings.dimension(), Metric.EUCLIDEAN);
        double cpuBefore = cpuSeconds(cluster);
        IngestResult result = take(cluster.processes(), file);
        double cpuMicros = (cpuSeconds(cluster) - cpuBefore) * 1e6 / settings.points();
        long held = client.collection(COLLECTION).points();
        if (held != settings.points() || result.points() != settings.points()) {
            throw new IOException("import is incomplete: collection has " + held + " points, expected " + settings.points());
        }
        double seconds = result.elapsedNs() / 1e9;
        double rate = settings.points() / seconds;
        rounds.computeIfAbsent(name, _ -> new ArrayList<>()).add(new double[] {rate, seconds, cpuMicros});
        progress.printf(Locale.ROOT, "%s: %,.0f points/s%n", name, rate).flush();
    }

    private IngestResult take(LocalCluster cluster, Path file) throws IOException {
        IngestSettings how = new IngestSettings(
                settings.inFlight(),
                Double.POSITIVE_INFINITY,
                null,
                PATIENCE,
                Duration.ofSeconds(1),
                home.resolve(COLLECTION + ".state"),
                home.resolve(COLLECTION + ".rejects"));
        IngestRun.Request request = new IngestRun.Request(
                file, ReadOptions.DEFAULTS, COLLECTION, Metric.EUCLIDEAN, 1024, IngestRun.Resume.NEVER);
        IngestProgress silent = new IngestProgress(new PrintWriter(Writer.nullWriter()), false, System.nanoTime());
        return new IngestRun(
                        () -> ClientConfig.builder()
                                .endpoints(cluster.endpoints())
                                .connectTimeout(PATIENCE),
                        request,
                        how)
                .run(silent);
    }

    private Path writeFile() throws IOException {
        Path file = home.resolve("points.fvecs");
        Random random = new Random(20_26);
        ByteBuffer row = ByteBuffer.allocate(Integer.BYTES + settings.dimension() * Float.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
            for (int point = 0; point < settings.points(); point++) {
                row.clear().putInt(settings.dimension());
                for (int i = 0; i < settings.dimension(); i++) {
                    row.putFloat((float) random.nextGaussian());
                }
                out.write(row.array());
            }
        }
        return file;
    }

    /** Returns the CPU time of the nodes and of this process, which is the client. */
    private static double cpuSeconds(BenchCluster cluster) throws IOException {
        return cluster.usage().cpuSeconds() + ProcStat.of(ProcessHandle.current().pid()).cpuSeconds();
    }
}
