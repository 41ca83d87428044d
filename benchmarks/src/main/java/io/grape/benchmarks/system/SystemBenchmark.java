package io.grape.benchmarks.system;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Config;
import io.grape.benchmarks.cluster.ClosedLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.WriteResult;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.ChildJvm;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures ingest and search on three Grape replicas and compares them with Lucene in a single process. */
public final class SystemBenchmark {
    private static final List<String> LUCENE_HEAP = List.of("-Xms64m", "-Xmx2g");
    private static final List<Integer> LUCENE_EF_VALUES = List.of(32, 64, 128);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LUCENE_TIMEOUT = Duration.ofHours(1);
    private static final List<Column> COLUMNS = List.of(
            Column.higherIsBetter("points/s or searches/s", 0),
            Column.lowerIsBetter("p50 ms", 2),
            Column.lowerIsBetter("p99 ms", 2),
            Column.lowerIsBetter("p99.9 ms", 2),
            Column.lowerIsBetter("max ms", 1),
            Column.lowerIsBetter("not answered", 0),
            Column.higherIsBetter("recall@10", 3),
            Column.lowerIsBetter("seconds", 1));

    private final VectorSet set;
    private final Settings settings;
    private final PrintWriter progress;

    /**
     * Benchmark parameters.
     *
     * @param seconds duration of each workload
     * @param inFlight concurrent searches, closed loop
     * @param lucene whether to also measure Lucene
     * @param tls whether nodes and clients use TLS
     */
    public record Settings(double seconds, int inFlight, boolean lucene, boolean tls) {}

    private SystemBenchmark(VectorSet set, Settings settings, PrintWriter progress) {
        this.set = set;
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; deleted afterwards
     * @param set prepared dataset
     * @throws IOException if a process fails
     */
    public static Report run(Path directory, VectorSet set, Settings settings, PrintWriter progress)
            throws IOException {
        Path workDir = Directories.recreate(directory.toAbsolutePath());
        try {
            return new SystemBenchmark(set, settings, progress).measure(workDir);
        } finally {
            Directories.deleteRecursively(workDir);
        }
    }

    private Report measure(Path workDir) throws IOException {
        Corpus corpus = Corpus.open(set);
        Report report = new Report(
                        "End to end, " + set.name() + ", " + set.rows() + " points, dimension " + set.dimension(),
                        COLUMNS)
                .metadata(MachineInfo.describe(workDir))
                .metadata(
                        "Grape",
                        "3 processes on this machine, sync policy force, one group per node, heap 512 MiB each")
                .metadata("encryption", settings.tls() ? "TLS 1.3" : "none")
                .metadata("ingestion", "batches of 128 points, 32 in flight, acknowledged after fsync on a majority")
                .metadata(
                        "searches",
                        "k " + ClusterWorkload.K + ", " + settings.inFlight() + " in flight, closed loop, "
                                + settings.seconds() + " s each, default ef");
        if (settings.lucene()) {
            measureLucene(workDir, report);
        }
        try (BenchCluster cluster = BenchCluster.start(workDir.resolve("nodes"), Config.THREE_NODES, settings.tls());
                GrapeClient client = cluster.connect(REQUEST_TIMEOUT)) {
            CollectionInfo collection = cluster.createCollection(
                    client, "points", set.dimension(), set.isAngular() ? Metric.COSINE : Metric.EUCLIDEAN);
            ClusterWorkload workload = new ClusterWorkload(cluster, client, collection, corpus);
            printProgress("Ingesting " + set.rows() + " points");
            double seconds = workload.ingestAll();
            addIngestRow(report, "Grape, ingestion, x3, force", set.rows() / seconds, seconds);
            printProgress("Ingest took " + seconds + " s; waiting for indexing");
            double indexingSeconds = workload.awaitIndexed();
            addIngestRow(
                    report,
                    "Grape, ingestion including indexing",
                    set.rows() / (seconds + indexingSeconds),
                    seconds + indexingSeconds);
            measureSearches(report, workload, client, collection);
        }
        return report;
    }

    private void printProgress(String line) {
        progress.println(line);
        progress.flush();
    }

    private static void addIngestRow(Report report, String name, double perSecond, double seconds) {
        double none = Double.NaN;
        report.addRow(name, perSecond, none, none, none, none, none, none, seconds);
    }

    private void measureSearches(
            Report report, ClusterWorkload workload, GrapeClient client, CollectionInfo collection) {
        // Write one extra point to obtain a recent log position for at-least reads.
        float[] vector = new float[set.dimension()];
        vector[0] = 1;
        WriteResult latestWrite = client.upsert(collection, new PointBatch(set.dimension()).add(set.rows(), vector));
        Map<String, Consistency> levels = new LinkedHashMap<>();
        levels.put("linearizable", Consistency.LINEARIZABLE);
        levels.put("at least a position", Consistency.atLeast(latestWrite.position()));
        levels.put("local", Consistency.LOCAL);
        levels.forEach((name, level) -> {
            printProgress("Searching with consistency: " + name);
            double recall = workload.recall(level);
            ClosedLoop loop = new ClosedLoop(settings.inFlight(), number -> workload.search(number, level));
            loop.run(settings.seconds() / 4); // warm-up
            Outcome result = loop.run(settings.seconds());
            double[] values = ClusterWorkload.rowValues(result);
            report.addRow(
                    "Grape, " + name,
                    values[0],
                    values[1],
                    values[2],
                    values[3],
                    values[4],
                    values[5],
                    recall,
                    result.seconds());
        });
    }

    private void measureLucene(Path workDir, Report report) throws IOException {
        printProgress("Running Lucene in a separate process");
        List<String> arguments = new ArrayList<>(List.of(
                set.name(),
                Integer.toString(set.dimension()),
                Integer.toString(set.rows()),
                Integer.toString(set.queries()),
                set.directory().toAbsolutePath().toString(),
                workDir.resolve("lucene").toString(),
                Double.toString(settings.seconds()),
                Integer.toString(settings.inFlight()),
                set.metric().name()));
        LUCENE_EF_VALUES.forEach(ef -> arguments.add(Integer.toString(ef)));
        try (ChildJvm child = ChildJvm.start(LuceneMain.class, LUCENE_HEAP, workDir.resolve("lucene.log"), arguments)) {
            child.awaitExit(LUCENE_TIMEOUT);
            for (String line : child.outputLines()) {
                LuceneResult.parse(line).ifPresent(result -> {
                    String name = "Lucene, one process, " + result.operation();
                    if (result.operation().equals("ingest")) {
                        report.metadata(
                                "Lucene",
                                "10.6, HNSW M 16, efConstruction 100, updates by id from one thread, one final commit, "
                                        + (int) result.recallOrSegments() + " segments, heap 2 GiB");
                        addIngestRow(
                                report,
                                "Lucene, ingestion, x1, one commit",
                                result.perSecond(),
                                set.rows() / result.perSecond());
                        return;
                    }
                    report.addRow(
                            name,
                            result.perSecond(),
                            result.p50Ms(),
                            result.p99Ms(),
                            result.p999Ms(),
                            Double.NaN,
                            (double) result.failed(),
                            result.recallOrSegments(),
                            settings.seconds());
                });
            }
        }
    }
}
