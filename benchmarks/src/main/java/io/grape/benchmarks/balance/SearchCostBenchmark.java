package io.grape.benchmarks.balance;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.harness.Scrape;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.LatentVectors;
import io.grape.client.CollectionClient;
import io.grape.model.key.ShardKey;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures what a linearizable search costs the whole cluster, with and without a shard key. Nodes that share a machine
 * cannot show how throughput grows with their number, but their CPU time and messages per search bound it.
 */
@Command(
        name = "search-cost",
        description = "Reports server CPU and messages per search, with and without shard keys.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench search-cost --nodes 1,3")
public final class SearchCostBenchmark extends ClusterBenchmark {
    private static final int REPLICAS = 3;
    private static final int DIMENSION = 100;
    private static final int QUERIES = 1_009;
    private static final int RECALL_QUERIES = 100;

    private final LatentVectors vectors = new LatentVectors(DIMENSION);

    @Option(names = "--nodes", split = ",", description = "Cluster sizes.")
    private List<Integer> clusterSizes = List.of(1, 3, 5);

    @Option(names = "--keys", description = "Number of shard keys.")
    private int keyCount = 100;

    @Option(names = "--points-per-key", description = "Points of each key.")
    private int pointsPerKey = 300;

    @Option(names = "--concurrency", description = "Searches in flight.")
    private int concurrency = 32;

    @Option(names = "--warm-up", description = "Seconds of each kind of search, per node, before measuring.")
    private double warmUpSeconds = 15;

    @Option(names = "--seconds", description = "Duration of each measurement.")
    private double seconds = 10;

    /** The counters of one node. */
    record Usage(double cpuSeconds, double requests, double peerMessages, double rowsRead) {}

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--nodes", List.of(3), "--keys", 10, "--points-per-key", 50, "--warm-up", 0.2, "--seconds", 2.0);
    }

    @Override
    protected void measure(Path home) throws IOException {
        Report report = new Report("Cost of a search")
                .metadata("cluster", "one group per node, up to " + REPLICAS + " replicas")
                .metadata("points", keyCount + " keys of " + pointsPerKey + ", " + DIMENSION + " dimensions, synthetic")
                .metadata("searches", "linearizable, with payloads, " + concurrency + " in flight, " + seconds + " s")
                .metadata("columns", "sums over all nodes per search, including their background work")
                .metadata("spread", "largest deviation of any node's CPU time from the mean");
        for (int nodes : clusterSizes) {
            try (BenchCluster cluster = BenchCluster.ofNodes(nodes)
                    .set("groups", nodes)
                    .set("replicas", Math.min(nodes, REPLICAS))
                    .start(home)) {
                BenchCollection plain = cluster.createCollection("plain", DIMENSION, Metric.COSINE);
                plain.load(keyCount * pointsPerKey, this::vector);
                List<CollectionClient> keys = loadKeys(cluster);
                cluster.awaitIndexed();
                String size = nodes == 1 ? "1 node" : nodes + " nodes";
                measureSearches(cluster, number -> keys.get((int) (number % keyCount)), report.row(size + ", key"));
                measureSearches(cluster, _ -> plain.api(), report.row(size + ", no key"));
            }
        }
        publish(report, "search-cost");
    }

    /** Loads the vectors into a collection with custom sharding, and returns a view of each key. */
    private List<CollectionClient> loadKeys(BenchCluster cluster) {
        cluster.client()
                .createCollection(
                        "keyed", CollectionSchema.of(DIMENSION, Metric.COSINE).sharding(Sharding.BY_KEY));
        CollectionClient keyed = cluster.client().collection("keyed");
        List<ShardKey> keys =
                LongStream.range(0, keyCount).mapToObj(ShardKey::of).toList();
        keyed.createShardKeys(keys);
        List<CollectionClient> views = keys.stream().map(keyed::withShardKey).toList();
        for (int key = 0; key < keyCount; key++) {
            long firstRow = (long) key * pointsPerKey;
            new BenchCollection(views.get(key)).load(pointsPerKey, id -> vector(firstRow + id));
        }
        return views;
    }

    private void measureSearches(BenchCluster cluster, LongFunction<CollectionClient> target, Report.Row row) {
        List<QueryRequest> queries = IntStream.rangeClosed(1, QUERIES)
                .mapToObj(query -> Points.nearest(vector(-query)))
                .toList();
        Load load = Load.closed(
                concurrency, number -> target.apply(number).queryAsync(queries.get((int) (number % QUERIES))));
        load.run(warmUpSeconds * cluster.pids().size());
        cluster.awaitQuiet();
        List<Usage> before = readUsage(cluster);
        long searches = load.run(seconds).requireSuccess().responses();
        List<Usage> after = readUsage(cluster);
        double[] cpuSeconds = increases(before, after, Usage::cpuSeconds);
        row.lower("CPU us", 0, 1e6 * sum(cpuSeconds) / searches)
                .lower("spread %", 1, BalanceBenchmark.deviationPercent(cpuSeconds))
                .lower("requests", 2, sum(increases(before, after, Usage::requests)) / searches)
                .lower("peer messages", 2, sum(increases(before, after, Usage::peerMessages)) / searches)
                .lower("rows read", 0, sum(increases(before, after, Usage::rowsRead)) / searches)
                .higher("recall", 3, recall(target, queries));
    }

    static double recall(LongFunction<CollectionClient> target, List<QueryRequest> queries) {
        double sum = 0;
        for (int i = 0; i < RECALL_QUERIES; i++) {
            int[] exact = Points.checkedIds(target.apply(i).query(queries.get(i).exact(true)));
            long found = Arrays.stream(Points.checkedIds(target.apply(i).query(queries.get(i))))
                    .filter(id -> Arrays.stream(exact).anyMatch(expected -> expected == id))
                    .count();
            sum += (double) found / exact.length;
        }
        return sum / RECALL_QUERIES;
    }

    static List<Usage> readUsage(BenchCluster cluster) {
        return cluster.processes().nodeIds().stream()
                .map(node -> {
                    Scrape metrics = cluster.scrape(node);
                    return new Usage(
                            cluster.usage(node).cpuSeconds(),
                            metrics.sum("grape_requests_total"),
                            metrics.sum("grape_peer_messages_total"),
                            metrics.sum("grape_rows_read_total"));
                })
                .toList();
    }

    static double[] increases(List<Usage> before, List<Usage> after, ToDoubleFunction<Usage> counter) {
        return IntStream.range(0, before.size())
                .mapToDouble(i -> counter.applyAsDouble(after.get(i)) - counter.applyAsDouble(before.get(i)))
                .toArray();
    }

    static double sum(double[] values) {
        return Arrays.stream(values).sum();
    }

    private float[] vector(long row) {
        float[] vector = new float[DIMENSION];
        vectors.read(row, vector);
        return vector;
    }
}
