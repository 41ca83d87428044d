package io.grape.benchmarks.balance;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Config;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.ProcStat;
import io.grape.benchmarks.cluster.Scrape;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Measures how evenly load is spread across nodes while one client writes and searches at a fixed rate.
 *
 * <p>Equal shard counts do not imply equal load, which also depends on leader placement and on the client's choice of
 * replica. Not thread-safe.
 */
public final class BalanceBenchmark {
    private static final int REPLICAS = 3;
    private static final int DIMENSION = 100;
    private static final int ID_COUNT = 20_000;
    private static final int NEIGHBOURS = 10;
    private static final int WRITES_PER_SECOND = 500;
    private static final int SEARCHES_PER_SECOND = 100;

    /** Labels for the per-second rates of the values returned by {@link #readCounters}. */
    private static final List<String> RATE_NAMES = List.of("requests/s", "journal KiB/s", "% of a core");

    private final BenchCluster cluster;
    private final GrapeClient client;
    private final CollectionInfo collection;
    private final SplittableRandom random = new SplittableRandom(1);

    private BalanceBenchmark(BenchCluster cluster, GrapeClient client) {
        this.cluster = cluster;
        this.client = client;
        this.collection = cluster.createCollection(client, "points", DIMENSION, Metric.EUCLIDEAN);
        cluster.awaitWritable(client, collection, ID_COUNT);
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory for the nodes; deleted afterwards
     * @param seconds duration of each workload, which also runs once as a warm-up
     * @throws IOException if a process or a request fails
     */
    public static Report run(Path directory, int nodes, double seconds) throws IOException {
        Config spec = new Config(
                nodes, 0, REPLICAS, 0, "force", BenchCluster.DEFAULT_JVM_OPTIONS, "index:\n  enabled: false\n");
        try (BenchCluster cluster = BenchCluster.start(directory, spec);
                GrapeClient client = cluster.connectWithMaxInFlight(BenchCluster.TIMEOUT)) {
            return new BalanceBenchmark(cluster, client)
                    .measure(seconds)
                    .metadata(MachineInfo.describe(directory))
                    .metadata(
                            "nodes",
                            nodes + " processes, " + REPLICAS + " replicas, sync policy force, indexing disabled")
                    .metadata("points", ID_COUNT + " with " + DIMENSION + " dimensions, written uniformly at random")
                    .metadata("each load", seconds + " s, open loop, one client")
                    .metadata("deviation", "largest deviation of any node from the mean");
        } finally {
            Directories.deleteRecursively(directory);
        }
    }

    private Report measure(double seconds) throws IOException {
        Map<String, OpenLoop> loads = new LinkedHashMap<>();
        loads.put(WRITES_PER_SECOND + " writes/s", new OpenLoop(WRITES_PER_SECOND, _ -> write()));
        loads.put(SEARCHES_PER_SECOND + " linearizable searches/s", searchLoad(Consistency.LINEARIZABLE));
        loads.put(SEARCHES_PER_SECOND + " local searches/s", searchLoad(Consistency.LOCAL));
        loads.values().forEach(load -> load.run(seconds));

        List<String> nodes = cluster.processes().nodeIds().stream()
                .map(node -> "node " + node)
                .toList();
        List<Column> columns = new ArrayList<>(List.of(Column.lowerIsBetter("deviation %", 1)));
        nodes.forEach(node -> columns.add(new Column(node, 1)));
        Report report = new Report("Load per node", columns);
        for (Map.Entry<String, OpenLoop> load : loads.entrySet()) {
            double[][] rates = measureRates(load.getValue(), seconds);
            for (int metric = 0; metric < rates.length; metric++) {
                if (Arrays.stream(rates[metric]).anyMatch(rate -> rate >= 1)) {
                    report.addRow(load.getKey() + ": " + RATE_NAMES.get(metric), withDeviation(rates[metric]));
                }
            }
        }
        return report;
    }

    /** Returns the largest deviation from the mean, as a percentage of the mean, followed by the values themselves. */
    static double[] withDeviation(double... values) {
        DoubleSummaryStatistics stats = Arrays.stream(values).summaryStatistics();
        double mean = stats.getAverage();
        double[] row = new double[1 + values.length];
        row[0] = 100 * Math.max(stats.getMax() - mean, mean - stats.getMin()) / mean;
        System.arraycopy(values, 0, row, 1, values.length);
        return row;
    }

    /** Runs a workload and returns its rates, indexed by metric and then by node. */
    private double[][] measureRates(OpenLoop load, double seconds) throws IOException {
        List<double[]> before = readCounters();
        OpenLoop.Outcome result = load.run(seconds);
        List<double[]> after = readCounters();
        if (result.failed() > 0) {
            throw new IOException(result.failed() + " requests failed: " + result.failure());
        }
        double[][] rates = new double[RATE_NAMES.size()][cluster.size()];
        for (int metric = 0; metric < rates.length; metric++) {
            for (int node = 0; node < cluster.size(); node++) {
                rates[metric][node] = (after.get(node)[metric] - before.get(node)[metric]) / result.elapsedSeconds();
            }
        }
        return rates;
    }

    private List<double[]> readCounters() throws IOException {
        List<double[]> counters = new ArrayList<>();
        for (int node : cluster.processes().nodeIds()) {
            Scrape metrics = cluster.scrape(node);
            counters.add(new double[] {
                metrics.sum("grape_requests_total"),
                metrics.sum("grape_journal_written_bytes_total") / 1024,
                100 * ProcStat.of(cluster.processes().pid(node)).cpuSeconds()
            });
        }
        return counters;
    }

    private CompletableFuture<?> write() {
        return client.upsertAsync(collection, new PointBatch(DIMENSION).add(random.nextInt(ID_COUNT), randomVector()));
    }

    private OpenLoop searchLoad(Consistency consistency) {
        return new OpenLoop(
                SEARCHES_PER_SECOND, _ -> client.searchAsync(collection, randomVector(), NEIGHBOURS, consistency));
    }

    private float[] randomVector() {
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = random.nextFloat();
        }
        return vector;
    }
}
