package io.grape.benchmarks.ingest;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Config;
import io.grape.benchmarks.cluster.ProcStat;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.ingest.IngestProgress;
import io.grape.ingest.IngestResult;
import io.grape.ingest.IngestRun;
import io.grape.ingest.IngestSettings;
import io.grape.ingest.format.Inputs;
import io.grape.ingest.format.ReadOptions;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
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

/**
 * Measures how fast {@code grape ingest} imports a file into one node and into three. Each round starts a new
 * cluster.
 */
public final class IngestBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_NODES = 3;
    private static final String COLLECTION = "points";
    private static final List<Column> COLUMNS = List.of(
            Column.higherIsBetter("points/s", 0),
            Column.lowerIsBetter("seconds", 1),
            Column.lowerIsBetter("CPU us/point", 1));

    private final Path workDir;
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
    public record Settings(int points, int dimension, int rounds, int inFlight) {}

    private IngestBenchmark(Path workDir, Settings settings, PrintWriter progress) {
        this.workDir = workDir;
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
        Path workDir = directory.toAbsolutePath().resolve("ingest");
        Directories.deleteRecursively(workDir);
        Files.createDirectories(workDir);
        try {
            return new IngestBenchmark(workDir, settings, progress).measure();
        } finally {
            Directories.deleteRecursively(workDir);
        }
    }

    private Report measure() throws IOException {
        Path file = writeFile();
        for (int round = 0; round < settings.rounds(); round++) {
            ingest(1, file);
            ingest(MAX_NODES, file);
        }
        Report report = new Report("File import", COLUMNS)
                .metadata(MachineInfo.describe(workDir))
                .metadata("points", settings.points() + " with " + settings.dimension() + " dimensions")
                .metadata("requests in flight", Integer.toString(settings.inFlight()))
                .metadata("nodes", "processes that share this machine and disk, sync policy force");
        rounds.forEach(report::addRounds);
        return report;
    }

    private static String rowName(int nodes) {
        return nodes == 1 ? "one node" : nodes + " nodes, " + nodes + " replicas";
    }

    /** Imports the file twice: first into a cold cluster, then again after JIT warm-up. */
    private void ingest(int nodes, Path file) throws IOException {
        Path directory = workDir.resolve("nodes");
        Config spec = new Config(nodes, 0, 0, 0, "force", BenchCluster.DEFAULT_JVM_OPTIONS, "");
        try (BenchCluster cluster = BenchCluster.start(directory, spec);
                GrapeClient client = cluster.connect(TIMEOUT)) {
            ingest(cluster, client, file, rowName(nodes) + ", just started");
            client.dropCollection(COLLECTION);
            cluster.awaitWarmUp();
            ingest(cluster, client, file, rowName(nodes));
        } finally {
            Directories.deleteRecursively(directory);
        }
    }

    private void ingest(BenchCluster cluster, GrapeClient client, Path file, String name) throws IOException {
        client.createCollection(COLLECTION, settings.dimension(), Metric.EUCLIDEAN);
        double cpuBefore = cpuSeconds(cluster);
        IngestResult result = importFile(cluster.processes(), file);
        double cpuMicros = (cpuSeconds(cluster) - cpuBefore) * 1e6 / settings.points();
        long storedPoints = client.collection(COLLECTION).points();
        if (storedPoints != settings.points() || result.points() != settings.points()) {
            throw new IOException(
                    "import is incomplete: collection has " + storedPoints + " points, expected " + settings.points());
        }
        double seconds = result.elapsedNs() / 1e9;
        double rate = settings.points() / seconds;
        rounds.computeIfAbsent(name, _ -> new ArrayList<>()).add(new double[] {rate, seconds, cpuMicros});
        progress.printf(Locale.ROOT, "%s: %,.0f points/s%n", name, rate).flush();
    }

    private IngestResult importFile(LocalCluster cluster, Path file) throws IOException {
        IngestSettings ingestSettings = new IngestSettings(
                settings.inFlight(),
                Double.POSITIVE_INFINITY,
                null,
                TIMEOUT,
                Duration.ofSeconds(1),
                workDir.resolve(COLLECTION + ".state"),
                workDir.resolve(COLLECTION + ".rejects"));
        IngestRun.Request request = new IngestRun.Request(
                Inputs.inspect(List.of(file), ReadOptions.DEFAULTS),
                COLLECTION,
                true,
                Metric.EUCLIDEAN,
                1024,
                IngestRun.Resume.NEVER);
        IngestProgress noProgress = new IngestProgress(new PrintWriter(Writer.nullWriter()), false, System.nanoTime());
        return new IngestRun(
                        () -> ClientConfig.builder()
                                .endpoints(cluster.endpoints())
                                .connectTimeout(TIMEOUT),
                        request,
                        ingestSettings)
                .run(noProgress);
    }

    private Path writeFile() throws IOException {
        Path file = workDir.resolve("points.fvecs");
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
        return cluster.usage().cpuSeconds()
                + ProcStat.of(ProcessHandle.current().pid()).cpuSeconds();
    }
}
