package io.grape.benchmarks.system;

import io.grape.benchmarks.cluster.BackgroundTask;
import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.ClosedLoop;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.client.CollectionClient;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.SearchOptions;
import io.grape.model.schema.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Measures one client's search latency on a single node while another client runs exact searches. */
public final class IsolationBenchmark {
    private static final int BATCH_QUERIES = 64;

    private IsolationBenchmark() {}

    /** Loads the dataset into a new node under {@code directory}, and runs each phase for {@code seconds}. */
    public static Report run(VectorSet set, Path directory, double seconds) throws IOException {
        Corpus corpus = Corpus.open(set);
        Report report = new Report(
                "Search latency beside exact searches",
                List.of(
                        Report.Column.lowerIsBetter("p50 ms", 3),
                        Report.Column.lowerIsBetter("p99 ms", 3),
                        Report.Column.higherIsBetter("exact queries/s", 1),
                        Report.Column.lowerIsBetter("failed", 0)));
        report.metadata("dataset", set.name() + ", " + set.rows() + " points");
        var config = new BenchCluster.Config(1, 0, 0, 0, "force", BenchCluster.DEFAULT_JVM_OPTIONS, "");
        try (BenchCluster cluster = BenchCluster.start(directory, config);
                GrapeClient client = cluster.connect();
                GrapeClient other = cluster.connect(BenchCluster.TIMEOUT)) {
            CollectionInfo collection = cluster.createCollection(
                    client, "points", set.dimension(), set.isAngular() ? Metric.COSINE : Metric.EUCLIDEAN);
            ClusterWorkload workload = new ClusterWorkload(cluster, client, collection, corpus);
            workload.ingestAll();
            workload.awaitIndexed();
            ClosedLoop searches = new ClosedLoop(1, number -> workload.search(number, Consistency.LINEARIZABLE));
            IntFunction<double[]> phase = batch -> measure(
                    searches,
                    other.on(collection),
                    IntStream.range(0, batch).mapToObj(corpus::query).toArray(float[][]::new),
                    seconds);
            report.addRow("warm-up", phase.apply(1));
            report.addRow("idle", phase.apply(0));
            report.addRow("beside exact searches", phase.apply(1));
            report.addRow("beside exact batches of " + BATCH_QUERIES, phase.apply(BATCH_QUERIES));
        }
        return report;
    }

    private static double[] measure(ClosedLoop searches, CollectionClient other, float[][] batch, double seconds) {
        AtomicLong exactQueries = new AtomicLong();
        long startNs = System.nanoTime();
        OpenLoop.Outcome outcome;
        try (BackgroundTask scans = BackgroundTask.run("exact-searches", signal -> {
            while (batch.length > 0 && !signal.isStopped()) {
                exactQueries.addAndGet(
                        other.searchBatch(batch, ClusterWorkload.K, SearchOptions.EXACT, Consistency.LINEARIZABLE)
                                .size());
            }
        })) {
            outcome = searches.run(seconds);
            scans.throwIfFailed();
        }
        double exactPerSecond = exactQueries.get() * 1e9 / (System.nanoTime() - startNs);
        return new double[] {outcome.percentileMs(50), outcome.percentileMs(99), exactPerSecond, outcome.failed()};
    }
}
