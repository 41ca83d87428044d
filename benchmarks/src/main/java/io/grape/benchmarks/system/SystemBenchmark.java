package io.grape.benchmarks.system;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.harness.Fork;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures ingestion and search on three Grape replicas and compares them with Lucene in a single process. */
@Command(
        name = "system",
        description = "Compares ingestion and search on three replicas with single-process Lucene.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench system --no-peers --quick")
public final class SystemBenchmark extends ClusterBenchmark {
    private static final String RATE = "points/s or searches/s";

    @Option(names = "--set", split = ",", description = Datasets.NAMES)
    private List<String> datasetNames = List.of("glove-100");

    @Option(names = "--rows", description = "Points to store.")
    private int rows = 330_000;

    @Option(names = "--seconds", description = "Duration of each search measurement.")
    private double seconds = 30;

    @Option(names = "--in-flight", description = "Concurrent searches, closed loop.")
    private int inFlight = 4;

    @Option(names = "--no-peers", description = "Skip Lucene.")
    private boolean noPeers;

    @Option(names = "--tls", description = "Encrypt all connections between nodes and from clients.")
    private boolean tls;

    @Mixin
    private Datasets datasets;

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--set", List.of("random-8"), "--rows", 256, "--seconds", 0.1, "--in-flight", 2);
    }

    @Override
    protected void measure(Path home) throws IOException {
        for (String name : datasetNames) {
            VectorSet set = datasets.prepare(name, rows);
            Report report = new Report(
                            "End to end, " + name + ", " + set.rows() + " points, dimension " + set.dimension())
                    .metadata("Grape", "3 processes on this machine, sync policy force, one group per node")
                    .metadata("encryption", tls ? "TLS 1.3" : "none")
                    .metadata("ingestion", "collection API, with payloads, acknowledged after fsync on a majority")
                    .metadata("searches", "k 10 with payloads, " + inFlight + " in flight, closed loop, default ef");
            if (!noPeers) {
                measureLucene(set, Directories.recreate(home.resolve("lucene")), report);
            }
            try (BenchCluster cluster = BenchCluster.ofNodes(3).tls(tls).start(home)) {
                measureGrape(cluster, Corpus.open(set), report);
            }
            publish(report, "system-" + name + (tls ? "-tls" : ""));
        }
    }

    private void measureGrape(BenchCluster cluster, Corpus corpus, Report report) {
        BenchCollection points = cluster.createCollection("points", corpus.set());
        int count = corpus.rowCount();
        progress("Ingesting %,d points", count);
        double loadSeconds = points.load(count, corpus::row);
        addIngestion(report.row("Grape, ingestion, x3, force"), count, loadSeconds);
        addIngestion(report.row("Grape, ingestion including indexing"), count, loadSeconds + cluster.awaitIndexed());

        Position latest =
                points.api().upsert(Points.of(0, corpus.row(0))).positions().getFirst();
        Map<String, Consistency> levels = new LinkedHashMap<>();
        levels.put("linearizable", Consistency.LINEARIZABLE);
        levels.put("at least a position", Consistency.atLeast(latest));
        levels.put("local", Consistency.LOCAL);
        levels.forEach((name, level) -> {
            progress("Searching with consistency: %s", name);
            Searches.measure(corpus, points.withConsistency(level)::search, inFlight, seconds)
                    .addTo(report.row("Grape, " + name));
        });
    }

    private void measureLucene(VectorSet set, Path directory, Report report) throws IOException {
        progress("Running Lucene in a separate process");
        var task = LuceneRun.task(set, directory.resolve("index").toString(), inFlight, seconds);
        LuceneRun run = Fork.call(task, List.of("-Xms64m", "-Xmx2g"), directory, Duration.ofHours(1));
        report.metadata(
                "Lucene",
                "10.6, HNSW M 16, efConstruction 100, updates by id from one thread, one final commit, "
                        + run.segments() + " segments, heap 2 GiB");
        addIngestion(report.row("Lucene, ingestion, x1, one commit"), set.rows(), run.loadSeconds());
        run.searchesByEf().forEach((ef, searches) -> searches.addTo(report.row("Lucene, one process, ef " + ef)));
    }

    private static void addIngestion(Report.Row row, int points, double elapsedSeconds) {
        row.higher(RATE, 0, points / elapsedSeconds).lower("seconds", 1, elapsedSeconds);
    }

    /** The measurement of searches that both systems share. */
    record Searches(double recall, Outcome outcome) implements Serializable {
        static Searches measure(
                Corpus corpus, Function<float[], CompletableFuture<int[]>> search, int inFlight, double seconds) {
            double recall = corpus.recall(search.andThen(CompletableFuture::join));
            Load load = Load.closed(inFlight, number -> search.apply(corpus.query(number)));
            load.run(seconds / 4); // warm-up
            return new Searches(recall, load.run(seconds));
        }

        void addTo(Report.Row row) {
            outcome.addLatencies(row.higher(RATE, 0, outcome.responsesPerSecond()))
                    .lower("not answered", 0, (double) outcome.failed())
                    .higher("recall@10", 3, recall)
                    .lower("seconds", 1, outcome.seconds());
        }
    }
}
