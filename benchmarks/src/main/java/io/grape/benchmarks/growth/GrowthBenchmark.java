package io.grape.benchmarks.growth;

import io.grape.benchmarks.growth.QueryWorkload.Cost;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.report.Report;
import io.grape.cli.OptionRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Measures how the cost of each kind of request grows with the collection. A node indexes a field after too few scans to
 * time them, so it first runs without automatic indexes, and then restarts with them.
 */
@Command(
        name = "growth",
        description = "Measures the latency and rows read of each kind of REST request at two collection sizes.",
        footerHeading = "%nExamples:%n",
        footer = {"  grape bench growth --quick", "  grape bench growth"})
public final class GrowthBenchmark extends ClusterBenchmark {
    private static final String NO_AUTOMATIC_INDEXES = "payload-index:\n  max-automatic: 0";
    private static final int DIMENSION = 100;
    private static final int MAX_REQUESTS = 300;

    /** Enough for automatic indexes, even after the deletes. */
    private static final int MIN_POINTS = 2_000;

    @Option(names = "--small", paramLabel = "POINTS", description = "Size of the small collection.")
    private int smallPoints = 20_000;

    @Option(names = "--large", paramLabel = "POINTS", description = "Size of the large collection.")
    private int largePoints = 200_000;

    @Option(names = "--multi", paramLabel = "POINTS", description = "Size of the multi-vector collection.")
    private int multiPoints = 10_000;

    @Option(names = "--seconds", description = "Maximum duration of each measurement.")
    private double seconds = 1.5;

    @Override
    protected void validate(OptionRules rules) {
        rules.positive("--multi", "--seconds");
        if (smallPoints < MIN_POINTS || largePoints <= smallPoints) {
            throw new ParameterException(
                    spec.commandLine(), "--small must be at least " + MIN_POINTS + " and less than --large");
        }
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--small", MIN_POINTS, "--large", 2 * MIN_POINTS, "--multi", 100, "--seconds", 0.02);
    }

    @Override
    protected void measure(Path home) throws IOException {
        Report report = new Report("Median latency and mean rows read per request")
                .metadata(
                        "points",
                        smallPoints + " (small) and " + largePoints + " (large), of " + DIMENSION + " dimensions")
                .metadata(
                        "multi-vectors",
                        multiPoints + " points; each point and query has " + QueryWorkload.TOKENS + " vectors");
        try (BenchCluster cluster = BenchCluster.ofNodes(1)
                .set("groups", 1)
                .yaml(NO_AUTOMATIC_INDEXES)
                .start(home)) {
            progress("Loading and indexing");
            QueryWorkload small = QueryWorkload.loadChunks(cluster, smallPoints, DIMENSION);
            QueryWorkload large = QueryWorkload.loadChunks(cluster, largePoints, DIMENSION);
            QueryWorkload multi = QueryWorkload.loadMultiVectors(cluster, multiPoints, DIMENSION);
            cluster.awaitIndexed();
            List.of(small, large).forEach(QueryWorkload::awaitPayloadIndexes);

            progress("Measuring without automatic indexes");
            for (QueryKind kind : QueryKind.UNINDEXED) {
                // A longer warm-up could put every filter in the cache.
                small.measure(kind, smallPoints / 200, seconds);
                compare(report.row("no automatic index: " + kind.label), kind, small, large, smallPoints / 200);
            }

            progress("Measuring with automatic indexes");
            restartWithAutomaticIndexes(cluster);
            List.of(small, large).forEach(QueryWorkload::awaitAutomaticIndexes);
            large.measure(QueryKind.NEAREST, Integer.MAX_VALUE, 15 * seconds);
            for (QueryKind kind : EnumSet.complementOf(EnumSet.of(QueryKind.MULTI_VECTOR))) {
                small.measure(kind, Integer.MAX_VALUE, seconds);
                compare(report.row(kind.label), kind, small, large, MAX_REQUESTS);
            }
            multi.measure(QueryKind.MULTI_VECTOR, Integer.MAX_VALUE, 2 * seconds);
            add(
                    report.row(QueryKind.MULTI_VECTOR.label),
                    "small",
                    multi.measure(QueryKind.MULTI_VECTOR, MAX_REQUESTS, seconds));
        }
        publish(report, "growth");
    }

    private static void restartWithAutomaticIndexes(BenchCluster cluster) throws IOException {
        Path config = cluster.configFile(QueryWorkload.NODE);
        Files.writeString(config, Files.readString(config).replace(NO_AUTOMATIC_INDEXES, ""));
        cluster.disconnect();
        cluster.restart();
        cluster.awaitIndexed();
    }

    private void compare(Report.Row row, QueryKind kind, QueryWorkload small, QueryWorkload large, int requests) {
        Cost smallCost = small.measure(kind, requests, seconds);
        Cost largeCost = large.measure(kind, requests, seconds);
        add(row, "small", smallCost);
        add(row, "large", largeCost);
        row.info("latency ratio", 1, largeCost.medianMs() / smallCost.medianMs());
    }

    private static void add(Report.Row row, String size, Cost cost) {
        row.lower(size + " ms", 2, cost.medianMs()).lower(size + " rows read", 0, cost.rowsRead());
    }
}
