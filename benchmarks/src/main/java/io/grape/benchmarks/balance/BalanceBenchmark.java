package io.grape.benchmarks.balance;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Scrape;
import io.grape.benchmarks.report.Report;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.ClientConfig;
import io.grape.client.admin.ClusterStatus;
import io.grape.client.collection.Consistency;
import io.grape.model.schema.Metric;
import io.grape.node.config.GroupSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how evenly load is spread across nodes while one client writes and searches at a fixed rate. Equal shard counts
 * do not imply equal load, which also depends on leader placement and on the client's choice of replica.
 */
@Command(
        name = "balance",
        description = "Compares points, requests, journal bytes and CPU time across nodes under load.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench balance --nodes 3")
public final class BalanceBenchmark extends ClusterBenchmark {
    private static final int REPLICAS = 3;
    private static final int DIMENSION = 100;
    private static final int ID_COUNT = 20_000;
    private static final int WRITES_PER_SECOND = 500;
    private static final int SEARCHES_PER_SECOND = 100;

    @Option(names = "--nodes", description = "Number of nodes, from 3 to 9.")
    private int nodes = 5;

    @Option(names = "--seconds", description = "Duration of each workload, which also runs once as a warm-up.")
    private double seconds = 60;

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--nodes", 3, "--seconds", 0.2);
    }

    @Override
    protected void measure(Path home) throws IOException {
        Report report = new Report("Load per node")
                .metadata(
                        "nodes", nodes + " processes, " + REPLICAS + " replicas, sync policy force, indexing disabled")
                .metadata("points", ID_COUNT + " with " + DIMENSION + " dimensions, overwritten in turn")
                .metadata("each load", seconds + " s, open loop, one client")
                .metadata("deviation", "largest deviation of any node from the mean");
        try (BenchCluster cluster = BenchCluster.ofNodes(nodes)
                .set("groups", GroupSettings.AUTOMATIC)
                .set("replicas", REPLICAS)
                .yaml("index: {enabled: false}")
                .start(home)) {
            cluster.connect(config -> config.maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT));
            Await.until(
                    "the placement of replicas",
                    BenchCluster.TIMEOUT,
                    () -> cluster.client().admin().placement().isSettled());
            report.metadata("data groups", cluster.client().groupIds().size() + ", the default");
            BenchCollection points = cluster.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
            BenchCollection local = points.withConsistency(Consistency.LOCAL);
            points.load(ID_COUNT, points::randomVector);
            Map<String, Load> loads = new LinkedHashMap<>();
            loads.put(WRITES_PER_SECOND + " writes/s", points.overwrites(WRITES_PER_SECOND, ID_COUNT));
            loads.put(SEARCHES_PER_SECOND + " linearizable searches/s", points.searches(SEARCHES_PER_SECOND));
            loads.put(SEARCHES_PER_SECOND + " local searches/s", local.searches(SEARCHES_PER_SECOND));
            loads.values().forEach(load -> load.run(seconds));
            addRow(report, "points", countPoints(cluster.client().admin().status()));
            loads.forEach((name, load) -> measureRates(cluster, name, load, report));
        }
        publish(report, "balance-" + nodes);
    }

    private void measureRates(BenchCluster cluster, String name, Load load, Report report) {
        Map<String, double[]> before = readCounters(cluster);
        double elapsedSeconds = load.run(seconds).requireSuccess().elapsedSeconds();
        readCounters(cluster).forEach((counter, after) -> {
            double[] rates = new double[nodes];
            Arrays.setAll(rates, i -> (after[i] - before.get(counter)[i]) / elapsedSeconds);
            if (Arrays.stream(rates).anyMatch(rate -> rate >= 1)) {
                addRow(report, name + ": " + counter, rates);
            }
        });
    }

    private double[] countPoints(ClusterStatus status) {
        double[] points = new double[nodes];
        status.groups().forEach(group -> group.members().forEach(node -> points[node - 1] += group.points()));
        return points;
    }

    private static void addRow(Report report, String label, double[] byNode) {
        Report.Row row = report.row(label).lower("deviation %", 1, deviationPercent(byNode));
        for (int i = 0; i < byNode.length; i++) {
            row.info("node " + (i + 1), 1, byNode[i]);
        }
    }

    /** Returns the largest deviation from the mean, as a percentage of the mean. */
    static double deviationPercent(double... values) {
        DoubleSummaryStatistics stats = Arrays.stream(values).summaryStatistics();
        double mean = stats.getAverage();
        return 100 * Math.max(stats.getMax() - mean, mean - stats.getMin()) / mean;
    }

    /** Returns the counters of every node, by the label of their rate. */
    private Map<String, double[]> readCounters(BenchCluster cluster) {
        double[] requests = new double[nodes];
        double[] journalKib = new double[nodes];
        double[] cpu = new double[nodes];
        for (int i = 0; i < nodes; i++) {
            Scrape metrics = cluster.scrape(i + 1);
            requests[i] = metrics.sum("grape_requests_total");
            journalKib[i] = metrics.sum("grape_journal_written_bytes_total") / 1024;
            cpu[i] = 100 * cluster.usage(i + 1).cpuSeconds();
        }
        return new TreeMap<>(Map.of("requests/s", requests, "journal KiB/s", journalKib, "% of a core", cpu));
    }
}
