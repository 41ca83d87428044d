package io.grape.benchmarks.balance;

import static io.grape.benchmarks.balance.SearchCostBenchmark.increases;
import static io.grape.benchmarks.balance.SearchCostBenchmark.readUsage;
import static io.grape.benchmarks.balance.SearchCostBenchmark.sum;

import io.grape.benchmarks.balance.SearchCostBenchmark.Usage;
import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.LatentVectors;
import io.grape.cli.OptionRules;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.ClusterAdmin;
import io.grape.client.LayoutChange;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Grows one cluster with full copies, partitions it and shrinks it again, and measures searches and commits at each size.
 * Nodes that share a machine cannot show throughput, but the CPU time of the busiest node per search bounds it.
 */
@Command(
        name = "layouts",
        description = "Reports CPU per search, its distribution and commit latency, with full copies and partitioned.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench layouts --quick")
public final class LayoutBenchmark extends ClusterBenchmark {
    private static final int FIRST_NODES = 3;
    private static final int DIMENSION = 100;
    private static final int QUERIES = 1_009;
    private static final int SEARCHES_PER_NODE = 16;
    private static final int WRITES_PER_SECOND = 200;

    /** The number of shards affects only how long the changes take. */
    private static final int SHARDS = 128;

    private final LatentVectors vectors = new LatentVectors(DIMENSION);

    @Option(names = "--max-nodes", description = "Largest cluster size.")
    private int maxNodes = 5;

    @Option(names = "--points", description = "Number of points.")
    private int points = 30_000;

    @Option(
            names = "--warm-up",
            description = "Seconds of searches and writes for each new node, and after each change.")
    private double warmUpSeconds = 15;

    @Option(names = "--seconds", description = "Duration of each measurement.")
    private double seconds = 10;

    @Override
    protected void validate(OptionRules rules) {
        rules.positive("--max-nodes", "--points", "--warm-up", "--seconds");
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--max-nodes", 4, "--points", 500, "--warm-up", 0.2, "--seconds", 1.0);
    }

    @Override
    protected void measure(Path home) throws IOException {
        Report report = new Report("Full copies and partitions")
                .metadata(
                        "throughput",
                        "not measured: the nodes share this machine's processors, so more nodes cannot serve more."
                                + " On separate machines it is bounded by the CPU time of the busiest node per search")
                .metadata("points", points + " of " + DIMENSION + " dimensions, synthetic; 3 voters per group")
                .metadata(
                        "searches",
                        "linearizable, with payloads, " + SEARCHES_PER_NODE + " in flight per node, " + seconds
                                + " s; CPU includes background work")
                .metadata("commits", WRITES_PER_SECOND + " upserts of one point per second, without searches");
        try (BenchCluster cluster = BenchCluster.ofNodes(FIRST_NODES)
                .set("groups", 0)
                .set("replicas", 3)
                .set("shards", SHARDS)
                .start(home)) {
            BenchCollection searched = cluster.createCollection("searched", DIMENSION, Metric.COSINE);
            BenchCollection written = cluster.createCollection("written", DIMENSION, Metric.COSINE);
            searched.load(points, this::vector);
            measure(cluster, searched, written, FIRST_NODES, "full copies", report);
            ClusterAdmin admin = cluster.client().admin();
            while (cluster.pids().size() < maxNodes) {
                int node = cluster.processes().addJoiningNode();
                admin.addNode(node, cluster.processes().endpoint(node));
                cluster.processes().start(node);
                await(admin.unpartition());
                measure(cluster, searched, written, 1, "full copies", report);
            }
            LayoutChange partition = admin.partition();
            partition.start();
            await(partition);
            // Removes the rows that have left the first group, through which its searches would otherwise pass.
            searched.api().compact();
            measure(cluster, searched, written, 1, "partitioned", report);
            for (int node = maxNodes; node > FIRST_NODES; node--) {
                remove(cluster, node);
                await(partition);
                measure(cluster, searched, written, 1, "partitioned", report);
            }
        }
        publish(report, "layouts");
    }

    private static void await(LayoutChange change) {
        Await.until("the data to move", BenchCluster.TIMEOUT, () -> {
            BenchCluster.pause(0.2);
            return change.poll() == 0;
        });
    }

    private static void remove(BenchCluster cluster, int node) {
        ClusterAdmin admin = cluster.client().admin();
        admin.drain(node);
        Await.until(
                "the drain",
                BenchCluster.TIMEOUT,
                () -> admin.placement().groupsOf(node).isEmpty());
        admin.removeNode(node);
        Await.until(
                "the removal", BenchCluster.TIMEOUT, () -> !admin.placement().hasNode(node));
        cluster.processes().retire(node);
    }

    private void measure(
            BenchCluster cluster,
            BenchCollection searched,
            BenchCollection written,
            int warmUps,
            String layout,
            Report report) {
        String name = cluster.pids().size() + " nodes, " + layout;
        progress("Measuring %s", name);
        cluster.awaitReady(BenchCluster.TIMEOUT);
        cluster.awaitIndexed();
        List<QueryRequest> queries = IntStream.rangeClosed(1, QUERIES)
                .mapToObj(query -> Points.nearest(vector(-query)))
                .toList();
        Load searches = Load.closed(
                SEARCHES_PER_NODE * cluster.pids().size(),
                number -> searched.api().queryAsync(queries.get((int) (number % QUERIES))));
        Load writes = written.overwrites(WRITES_PER_SECOND, QUERIES);
        BackgroundTask<Outcome> warmingWrites = writes.start();
        searches.run(warmUps * warmUpSeconds);
        warmingWrites.finish();
        cluster.awaitQuiet();

        List<Usage> before = readUsage(cluster);
        long count = searches.run(seconds).requireSuccess().responses();
        List<Usage> after = readUsage(cluster);
        Outcome commits = writes.run(seconds).requireSuccess();
        double[] cpuSeconds = increases(before, after, Usage::cpuSeconds);
        report.row(name)
                .lower("CPU us", 0, 1e6 * sum(cpuSeconds) / count)
                .lower(
                        "busiest node us",
                        0,
                        1e6 * Arrays.stream(cpuSeconds).max().orElseThrow() / count)
                .lower("rows read", 0, sum(increases(before, after, Usage::rowsRead)) / count)
                .higher("recall", 3, SearchCostBenchmark.recall(_ -> searched.api(), queries))
                .lower("commit p50 ms", 2, commits.percentileMs(50))
                .lower("commit p99 ms", 1, commits.percentileMs(99));
        report.metadata(
                "CPU by node, " + name,
                Arrays.stream(cpuSeconds)
                        .mapToObj(own -> Math.round(100 * own / sum(cpuSeconds)) + " %")
                        .collect(Collectors.joining(", ")));
    }

    private float[] vector(long row) {
        float[] vector = new float[DIMENSION];
        vectors.read(row, vector);
        return vector;
    }
}
