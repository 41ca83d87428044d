package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.benchmarks.qdrant.QdrantPeer;
import io.grape.benchmarks.qdrant.QdrantProcess;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.stores.VectorStore.Search;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.cli.OptionRules;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the same dataset and workloads against each vector store. All stay up, so that their searches alternate. */
@Command(
        name = "stores",
        description = {
            "Compares loading, search and filtered search through Grape's APIs with Qdrant, Redis and pgvector, at equal recall.",
            "A peer is skipped if it is not found."
        },
        footerHeading = "%nExamples:%n",
        footer = "  grape bench stores --no-peers --quick")
public final class StoresBenchmark extends ClusterBenchmark {
    private static final int WARM_UP_ROWS = 50_000;

    /** The peers are compiled ahead of time, so only their Java clients need to warm up. */
    private static final int PEER_WARM_UP_DIVISOR = 10;

    /** The unfiltered searches come first, and share most of their code with the filtered ones. */
    private static final int FILTERED_WARM_UP_DIVISOR = 3;

    @Option(
            names = "--systems",
            split = ",",
            description = "Any of grape (one node), cluster, qdrant, qdrant-int8, redis and postgres.")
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

    @Mixin
    private QdrantPeer qdrant;

    @Option(names = "--qdrant-url", split = ",", paramLabel = "URL", description = "A running Qdrant" + QdrantPeer.URLS)
    private @Nullable List<URI> qdrantUrls;

    @Option(names = "--no-peers", description = "Benchmark Grape only.")
    private boolean noPeers;

    @Mixin
    private Datasets datasets;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<VectorStore, LoadWorkload> loads = new LinkedHashMap<>();
    /** Measurements that replace the points, and so follow the searches. */
    private final List<Runnable> reloads = new ArrayList<>();

    private Corpus corpus;
    private Report report;

    private enum Target {
        GRAPE,
        CLUSTER,
        QDRANT,
        QDRANT_INT8,
        REDIS,
        POSTGRES;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Override
    protected void validate(OptionRules rules) {
        rules.excludes("--no-peers", "--postgres", "--redis", "--qdrant", "--qdrant-url", "--systems")
                .excludes("--qdrant-url", "--qdrant")
                .noEffectIf(
                        !targets.contains(Target.QDRANT) && !targets.contains(Target.QDRANT_INT8),
                        "without qdrant in --systems",
                        "--qdrant",
                        "--qdrant-url")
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
                        "batches of " + BenchCollection.BATCH_POINTS + " with payloads, " + LoadWorkload.IN_FLIGHT
                                + " in flight")
                .metadata(
                        "searches",
                        "k 10 with payloads; p50 us and server CPU one at a time; searches/s with "
                                + SearchWorkload.IN_FLIGHT + " in flight")
                .metadata("width", "smallest ef that reaches recall " + targetRecall);
        Report filtered = new Report("The same searches with a filter")
                .metadata("filter", "year < " + VectorStore.YEAR_LIMIT + ", which is independent of the vectors");
        try {
            for (Target target : noPeers ? List.of(Target.GRAPE, Target.CLUSTER) : targets) {
                progress("Loading %s", target);
                Path directory = Directories.recreate(home.resolve(target.toString()));
                switch (target) {
                    case GRAPE -> prepareGrape(1, directory);
                    case CLUSTER -> prepareGrape(3, directory);
                    case QDRANT, QDRANT_INT8 -> preparePeer(target, qdrant(target == Target.QDRANT_INT8, directory));
                    case REDIS -> preparePeer(target, peers.redis(directory, set));
                    case POSTGRES -> preparePeer(target, peers.postgres(directory, set));
                }
            }
            progress("Searching");
            publish(measureSearches(VectorStore::apis, corpus, report, warmUpSearches), "stores-cpu");
            loads.values().forEach(LoadWorkload::measureMemory);
            measureFilteredSearches(filtered);
            reloads.forEach(Runnable::run);
        } finally {
            CloseHelper.closeAll(resources);
        }
        publish(report, "stores");
        publish(filtered, "stores-filtered");
    }

    private <T extends AutoCloseable> T register(T resource) {
        resources.push(resource);
        return resource;
    }

    private void prepareGrape(int nodes, Path directory) throws IOException {
        BenchCluster cluster =
                register(BenchCluster.ofNodes(nodes).set("groups", 0).start(directory));
        if (nodes == 1) {
            measureIdle(cluster);
        }
        GrapeStore store = register(new GrapeStore(cluster, corpus.set()));
        LoadWorkload workload = register(new LoadWorkload(store, corpus, report));
        workload.load(workload.names().getFirst(), corpus.rowCount());
        store.finishIndexing();
        loads.put(store, workload);
        reloads.add(() -> measureLoads(cluster, store, workload));
    }

    /** The APIs share most of the write path, so all of them run once before any is timed. */
    private void measureLoads(BenchCluster cluster, GrapeStore store, LoadWorkload workload) {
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

    private @Nullable VectorStore qdrant(boolean isInt8, Path directory) throws IOException {
        Path program = qdrant.program();
        if (qdrantUrls == null && program == null) {
            return null;
        }
        ApiServer server = qdrantUrls != null
                ? ApiServer.at(qdrantUrls)
                : register(QdrantProcess.start(program, directory)).api();
        return new QdrantStore(server, qdrant.describe(server), isInt8, corpus.set());
    }

    private void preparePeer(Target target, @Nullable VectorStore store) {
        if (store == null) {
            report.metadata("left out: " + target, "not installed, or without support for this dataset's vectors");
            return;
        }
        LoadWorkload workload = register(new LoadWorkload(register(store), corpus, report));
        workload.measureLoad(workload.names().getFirst());
        loads.put(store, workload);
    }

    private void measureFilteredSearches(Report filtered) throws IOException {
        progress("Searching with a filter");
        measureSearches(
                VectorStore::prepareFilteredSearches,
                corpus.filteredBy(row -> Points.year(row) < VectorStore.YEAR_LIMIT),
                filtered,
                Math.ceilDiv(warmUpSearches, FILTERED_WARM_UP_DIVISOR));
    }

    /** Adds the measurements of one kind of search to {@code results}, and returns its CPU time by thread role. */
    private Report measureSearches(
            Function<VectorStore, Map<String, ? extends Search>> searches, Corpus truth, Report results, int warmUp) {
        List<SearchWorkload> workloads = new ArrayList<>();
        for (VectorStore store : loads.keySet()) {
            SearchWorkload workload = new SearchWorkload(store, searches.apply(store), truth, results);
            workload.tune(targetRecall);
            workload.warmUp(store instanceof GrapeStore ? warmUp : Math.ceilDiv(warmUp, PEER_WARM_UP_DIVISOR));
            workloads.add(workload);
        }
        Report roles = new Report("CPU time of a search by thread role");
        for (int round = 0; round < SearchWorkload.ROUNDS; round++) {
            workloads.forEach(workload -> workload.measureLatency(seconds / SearchWorkload.ROUNDS, roles));
        }
        // Concurrency takes new paths through the server, whose compilation must not count as the CPU time of a search.
        for (int round = 0; round < SearchWorkload.ROUNDS; round++) {
            workloads.forEach(workload -> workload.measureThroughput(seconds / SearchWorkload.ROUNDS));
        }
        return roles;
    }
}
