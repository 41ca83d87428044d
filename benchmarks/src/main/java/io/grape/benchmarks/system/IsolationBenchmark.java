package io.grape.benchmarks.system;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.client.CollectionClient;
import io.grape.model.query.QueryRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the effect of one client's long scans on another's searches. */
@Command(
        name = "isolation",
        description = "Measures search latency on one node while another client runs exact searches.")
public final class IsolationBenchmark extends ClusterBenchmark {
    private static final int BATCH_QUERIES = 64;
    private static final int QUICK_ROWS = 256;

    @Option(names = "--set", description = Datasets.NAMES)
    private String datasetName = "glove-100";

    @Option(names = "--seconds", description = "Duration of each phase.")
    private double seconds = 20;

    @Mixin
    private Datasets datasets;

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--set", "random-8", "--seconds", 0.2);
    }

    @Override
    protected void measure(Path home) throws IOException {
        Corpus corpus = Corpus.open(datasets.prepare(datasetName, common.isQuick() ? QUICK_ROWS : Integer.MAX_VALUE));
        List<QueryRequest> exact = IntStream.range(0, BATCH_QUERIES)
                .mapToObj(number -> Points.nearest(corpus.query(number)).exact(true))
                .toList();
        Report report = new Report("Search latency beside exact searches")
                .metadata("dataset", datasetName + ", " + corpus.rowCount() + " points");
        try (BenchCluster cluster = BenchCluster.ofNodes(1).start(home)) {
            BenchCollection points = cluster.createCollection("points", corpus.set());
            CollectionClient other = cluster.connect(config -> config.requestTimeout(BenchCluster.TIMEOUT))
                    .on("points");
            points.load(corpus.rowCount(), corpus::row);
            cluster.awaitIndexed();
            Load searches = Load.closed(1, number -> points.search(corpus.query(number)));
            measurePhase(report.row("warm-up"), searches, other, exact.subList(0, 1));
            addResults(report.row("idle"), searches.run(seconds), 0);
            measurePhase(report.row("beside exact searches"), searches, other, exact.subList(0, 1));
            measurePhase(report.row("beside exact batches of " + BATCH_QUERIES), searches, other, exact);
        }
        publish(report, "isolation");
    }

    private void measurePhase(Report.Row row, Load searches, CollectionClient other, List<QueryRequest> batch) {
        try (BackgroundTask<Outcome> scans =
                Load.serial(_ -> other.queryBatch(batch)).start()) {
            Outcome outcome = searches.run(seconds);
            addResults(
                    row, outcome, batch.size() * scans.finish().requireSuccess().responsesPerSecond());
        }
    }

    private static void addResults(Report.Row row, Outcome searches, double exactPerSecond) {
        searches.addLatencies(row).higher("exact queries/s", 1, exactPerSecond).lower("failed", 0, (double)
                searches.failed());
    }
}
