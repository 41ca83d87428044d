package io.grape.benchmarks.system;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Wanted;
import io.grape.benchmarks.cluster.ClosedLoop;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.process.ChildJvm;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.WriteResult;
import io.grape.codecs.sbe.Metric;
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
    private static final List<Integer> LUCENE_WIDTHS = List.of(32, 64, 128);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LUCENE_PATIENCE = Duration.ofHours(1);
    private static final List<Column> COLUMNS = List.of(
            Column.higher("points/s or searches/s", 0),
            Column.lower("p50 ms", 2),
            Column.lower("p99 ms", 2),
            Column.lower("p99.9 ms", 2),
            Column.lower("max ms", 1),
            Column.lower("not answered", 0),
            Column.higher("recall@10", 3),
            Column.lower("seconds", 1));

    private final VectorSet set;
    private final Settings settings;
    private final PrintWriter progress;

    /**
     * Benchmark parameters.
     *
     * @param seconds duration of each workload
     * @param inFlight concurrent searches, closed loop
     * @param lucene whether to also measure Lucene
     */
    public record Settings(double seconds, int inFlight, boolean lucene) {}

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
        Path home = Directories.fresh(directory.toAbsolutePath());
        try {
            return new SystemBenchmark(set, settings, progress).measure(home);
        } finally {
            Directories.remove(home);
        }
    }

    private Report measure(Path home) throws IOException {
        Corpus corpus = Corpus.open(set);
        Report report = new Report(
                        "End to end, " + set.name() + ", " + set.rows() + " points, dimension " + set.dimension(),
                        COLUMNS)
                .facts(Machine.describe(home))
                .fact("ours", "3 processes on this machine, sync policy force, one group per node, heap 512 MiB each")
                .fact("ingestion", "batches of 128 points, 32 in flight, acknowledged after fsync on a majority")
                .fact(
                        "searches",
                        "k " + Nodes.K + ", " + settings.inFlight() + " in flight, closed loop, " + settings.seconds() + " s each, default ef");
        if (settings.lucene()) {
            lucene(home, report);
        }
        try (BenchCluster cluster = BenchCluster.start(home.resolve("nodes"), Wanted.THREE);
                GrapeClient client = cluster.connect(REQUEST_TIMEOUT)) {
            CollectionInfo collection = cluster.collection(
                    client, "points", set.dimension(), set.angular() ? Metric.COSINE : Metric.EUCLIDEAN);
            Nodes nodes = new Nodes(cluster, client, collection, corpus);
            say("Ingesting " + set.rows() + " points");
            double seconds = nodes.ingestAll();
            row(report, "Grape, ingestion, x3, force", set.rows() / seconds, seconds);
            say("Ingest took " + seconds + " s; waiting for indexing");
            double linked = nodes.awaitLinked();
            row(
                    report,
                    "Grape, ingestion including indexing",
                    set.rows() / (seconds + linked),
                    seconds + linked);
            searches(report, nodes, client, collection);
        }
        return report;
    }

    private void say(String line) {
        progress.println(line);
        progress.flush();
    }

    private static void row(Report report, String name, double perSecond, double seconds) {
        double none = Double.NaN;
        report.row(name, perSecond, none, none, none, none, none, none, seconds);
    }

    private void searches(
            Report report, Nodes nodes, GrapeClient client, CollectionInfo collection) {
        // Write one extra point to obtain a recent log position for at-least reads.
        float[] first = new float[set.dimension()];
        first[0] = 1;
        WriteResult newest = client.upsert(collection, new PointBatch(set.dimension()).add(set.rows(), first));
        Map<String, Consistency> levels = new LinkedHashMap<>();
        levels.put("linearizable", Consistency.LINEARIZABLE);
        levels.put("at least a position", Consistency.atLeast(newest.position()));
        levels.put("local", Consistency.LOCAL);
        levels.forEach((name, level) -> {
            say("Searching with consistency: " + name);
            double recall = nodes.recall(level);
            ClosedLoop loop = new ClosedLoop(settings.inFlight(), number -> nodes.search(number, level));
            loop.run(settings.seconds() / 4); // warm-up
            Outcome outcome = loop.run(settings.seconds());
            double[] figures = Nodes.figures(outcome);
            report.row(
                    "Grape, " + name,
                    figures[0],
                    figures[1],
                    figures[2],
                    figures[3],
                    figures[4],
                    figures[5],
                    recall,
                    outcome.seconds());
        });
    }

    private void lucene(Path home, Report report) throws IOException {
        say("Running Lucene in a separate process");
        List<String> arguments = new ArrayList<>(List.of(
                set.name(),
                Integer.toString(set.dimension()),
                Integer.toString(set.rows()),
                Integer.toString(set.queries()),
                set.directory().toAbsolutePath().toString(),
                home.resolve("lucene").toString(),
                Double.toString(settings.seconds()),
                Integer.toString(settings.inFlight()),
                set.metric().name()));
        LUCENE_WIDTHS.forEach(width -> arguments.add(Integer.toString(width)));
        try (ChildJvm child = ChildJvm.start(LuceneMain.class, LUCENE_HEAP, home.resolve("lucene.log"), arguments)) {
            child.await(LUCENE_PATIENCE);
            for (String line : child.printed()) {
                LuceneLine.parse(line).ifPresent(figures -> {
                    String name = "Lucene, one process, " + figures.what();
                    if (figures.what().equals("ingest")) {
                        report.fact(
                                "Lucene",
                                "10.6, HNSW M 16, efConstruction 100, updates by id from one thread, one final commit, " + (int) figures.extra() + " segments, heap 2 GiB");
                        row(
                                report,
                                "Lucene, ingestion, x1, one commit",
                                figures.perSecond(),
                                set.rows() / figures.perSecond());
                        return;
                    }
                    report.row(
                            name,
                            figures.perSecond(),
                            figures.p50(),
                            figures.p99(),
                            figures.p999(),
                            Double.NaN,
                            (double) figures.failed(),
                            figures.extra(),
                            settings.seconds());
                });
            }
        }
    }
}
