package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.cli.OptionRules;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the same dataset and workloads against each vector store, sequentially on the same machine. */
@Command(
        name = "stores",
        description = {
            "Compares loading and search through Grape's APIs with Redis and pgvector, at equal recall.",
            "PostgreSQL and Redis are skipped if they are not found."
        },
        footerHeading = "%nExamples:%n",
        footer = "  grape bench stores --no-peers --quick")
public final class StoresBenchmark extends ClusterBenchmark {
    private static final int WARM_UP_ROWS = 50_000;

    /** The peers are compiled ahead of time, so only their Java clients need to warm up. */
    private static final int PEER_WARM_UP_DIVISOR = 10;

    @Option(names = "--systems", split = ",", description = "Any of grape (one node), cluster, redis and postgres.")
    private List<Target> targets = List.of(Target.values());

    @Option(names = "--set", description = Datasets.NAMES)
    private String datasetName = "glove-100";

    @Option(names = "--rows", description = "Points to store.")
    private int rows = 50_000;

    @Option(names = "--seconds", description = "Duration of each workload.")
    private double seconds = 15;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description = "Searches through each of Grape's APIs before measuring.")
    private int warmUpSearches = 30_000;

    @Option(names = "--recall", description = "Recall to which the ef of every system is tuned.")
    private double targetRecall = 0.95;

    @Mixin
    private Peers peers;

    @Option(names = "--no-peers", description = "Benchmark Grape only.")
    private boolean noPeers;

    @Mixin
    private Datasets datasets;

    private Corpus corpus;
    private Report report;

    private enum Target {
        GRAPE,
        CLUSTER,
        REDIS,
        POSTGRES
    }

    @Override
    protected void validate(OptionRules rules) {
        rules.excludes("--no-peers", "--postgres", "--redis", "--systems")
                .noEffectIf(!targets.contains(Target.REDIS), "without redis in --systems", "--redis")
                .noEffectIf(!targets.contains(Target.POSTGRES), "without postgres in --systems", "--postgres")
                .positive("--seconds", "--warm-up", "--recall");
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--set", "random-8", "--rows", 256, "--seconds", 0.2, "--warm-up", 30);
    }

    @Override
    protected void measure(Path home) throws IOException {
        VectorSet set = datasets.prepare(datasetName, rows);
        corpus = Corpus.open(set);
        report = new Report(
                        "Vector stores, " + set.name() + ", " + set.rows() + " points, dimension " + set.dimension())
                .metadata("durability", "writes wait for fsync; with three replicas, on two nodes")
                .metadata(
                        "writes",
                        "batches of " + BenchCollection.BATCH_POINTS + " with payloads, " + StoreWorkload.IN_FLIGHT
                                + " in flight")
                .metadata(
                        "searches",
                        "k 10 with payloads; p50 us and server CPU one at a time; searches/s with "
                                + StoreWorkload.IN_FLIGHT + " in flight")
                .metadata("width", "smallest ef that reaches recall " + targetRecall);
        for (Target target : noPeers ? List.of(Target.GRAPE, Target.CLUSTER) : targets) {
            progress("Measuring %s", target);
            Path directory = Directories.recreate(home.resolve("store"));
            switch (target) {
                case GRAPE -> measureGrape(1, directory);
                case CLUSTER -> measureGrape(3, directory);
                case REDIS -> measurePeer(target, peers.redis(directory, set));
                case POSTGRES -> measurePeer(target, peers.postgres(directory, set));
            }
        }
        publish(report, "stores");
    }

    private void measureGrape(int nodes, Path directory) throws IOException {
        try (BenchCluster cluster = BenchCluster.ofNodes(nodes).start(directory)) {
            if (nodes == 1) {
                measureIdle(cluster);
            }
            try (GrapeStore store = new GrapeStore(cluster, corpus.set());
                    StoreWorkload workload = new StoreWorkload(store, corpus, report)) {
                workload.load(workload.names().getFirst(), corpus.rowCount());
                store.finishIndexing();
                measureSearches(workload, warmUpSearches);
                // The APIs share most of the write path, so all of them run once before any is timed.
                progress("Loading through each API");
                for (String name : workload.names()) {
                    store.clear();
                    workload.load(name, Math.min(WARM_UP_ROWS, corpus.rowCount()));
                }
                for (String name : workload.names()) {
                    store.clear();
                    cluster.awaitQuiet();
                    workload.measureLoad(name);
                }
            }
        }
    }

    private void measureIdle(BenchCluster cluster) throws IOException {
        cluster.fetch(1, "/collections");
        cluster.awaitQuiet();
        BenchCluster.pause(seconds);
        Report idle = new Report("An empty node after one REST request")
                .metadata("measured", 2 * seconds + " s, from " + seconds + " s after startup work ended");
        idle.row("idle node")
                .lower("CPU % of a core", 1, cluster.cpuPercent(2 * seconds)[0])
                .lower("resident MiB", 0, cluster.usage(1).residentBytes() / ProcStat.MIB);
        publish(idle, "stores-idle");
    }

    private void measurePeer(Target target, @Nullable VectorStore store) {
        if (store == null) {
            report.metadata("left out: " + target, "not installed, or without support for this dataset's vectors");
            return;
        }
        try (store;
                StoreWorkload workload = new StoreWorkload(store, corpus, report)) {
            workload.measureLoad(workload.names().getFirst());
            measureSearches(workload, Math.ceilDiv(warmUpSearches, PEER_WARM_UP_DIVISOR));
        }
    }

    private void measureSearches(StoreWorkload workload, int warmUp) {
        progress("Searching");
        workload.tune(targetRecall);
        workload.measureSearches(warmUp, seconds);
    }
}
