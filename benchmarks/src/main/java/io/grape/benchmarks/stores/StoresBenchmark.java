package io.grape.benchmarks.stores;

import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.stores.GrapeStore.Protocol;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Runs the same dataset and workloads against each vector store, sequentially on the same machine. */
public final class StoresBenchmark {
    private static final int THROTTLED_POINTS_PER_SECOND = 1_000;
    private static final int REPLICAS = 3;

    /** On two cores, the JIT needs about 40 seconds to compile a gRPC client and server. */
    private static final int WARM_UP_FACTOR = 5;

    private static final List<Column> COLUMNS = List.of(
            Column.higherIsBetter("points/s", 0),
            Column.higherIsBetter("points/s, including indexing", 0),
            Column.higherIsBetter("recall@10", 3),
            Column.higherIsBetter("searches/s", 0),
            Column.higherIsBetter("searches/s in warm-up", 0),
            Column.lowerIsBetter("idle p50 ms", 2),
            Column.lowerIsBetter("idle p99 ms", 2),
            Column.lowerIsBetter("paced p99 ms", 2),
            Column.lowerIsBetter("paced / idle", 1),
            Column.lowerIsBetter("bulk p99 ms", 2),
            Column.lowerIsBetter("bulk / idle", 1),
            Column.higherIsBetter("bulk points/s", 0),
            Column.lowerIsBetter("not answered", 0),
            Column.lowerIsBetter("MiB", 0));

    private final VectorSet set;
    private final Corpus corpus;
    private final Settings settings;
    private final PrintWriter progress;
    private final Report report;

    /**
     * Benchmark parameters.
     *
     * @param seconds duration of each workload
     * @param inFlight concurrent searches in the closed-loop workload
     * @param rate searches per second in the open-loop workloads
     * @param targetRecall target recall for stores whose {@code ef} is tuned
     * @param postgres directory of the PostgreSQL binaries, or null to skip PostgreSQL
     * @param redis directory of the Redis binaries, or null to skip Redis
     */
    public record Settings(
            double seconds,

            int inFlight,
            int rate,
            double targetRecall,
            @Nullable Path postgres,
            @Nullable Path redis) {}

    private interface StoreLauncher {
        VectorStore start(Path workDir) throws IOException;
    }

    private StoresBenchmark(Path workDir, VectorSet set, Settings settings, PrintWriter progress) throws IOException {
        this.set = set;
        this.corpus = Corpus.open(set);
        this.settings = settings;
        this.progress = progress;
        this.report = new Report(
                        "Vector stores, " + set.name() + ", " + set.rows() + " points, dimension " + set.dimension(),
                        COLUMNS)
                .metadata(MachineInfo.describe(workDir))
                .metadata(
                        "durability",
                        "writes wait for fsync; Grape with " + REPLICAS + " replicas waits for fsync on two nodes")
                .metadata(
                        "writes",
                        StoreWorkload.WRITERS + " sessions, batches of " + StoreWorkload.BATCH_SIZE
                                + ", closed loop; paced: " + THROTTLED_POINTS_PER_SECOND
                                + " points per second from one session")
                .metadata(
                        "searches",
                        "k " + StoreWorkload.K + "; throughput with " + settings.inFlight()
                                + " in flight; open-loop latency at " + settings.rate()
                                + " per second with no writes, paced writes and bulk writes")
                .metadata(
                        "width",
                        "smallest ef that reaches recall " + settings.targetRecall() + "; Grape uses its default");
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; deleted afterwards
     * @param set prepared dataset
     * @throws IOException if a store cannot be started or fails
     */
    public static Report run(Path directory, VectorSet set, Settings settings, PrintWriter progress)
            throws IOException {
        Path workDir = Directories.recreate(directory.toAbsolutePath());
        try {
            return new StoresBenchmark(workDir, set, settings, progress).measure(workDir);
        } finally {
            Directories.deleteRecursively(workDir);
        }
    }

    private Report measure(Path workDir) throws IOException {
        for (Map.Entry<String, StoreLauncher> entry : stores().entrySet()) {
            Path storeDir = workDir.resolve(entry.getKey());
            try (VectorStore store = entry.getValue().start(storeDir)) {
                report.metadata(store.name(), store.settings());
                measure(store);
            } catch (PostgresStore.MissingPgvectorException ex) {
                printProgress(ex.getMessage() + "; skipping PostgreSQL");
                report.metadata("left out", String.valueOf(ex.getMessage()));
            }
            Directories.deleteRecursively(storeDir);
        }
        return report;
    }

    private Map<String, StoreLauncher> stores() {
        Map<String, StoreLauncher> stores = new LinkedHashMap<>();
        Path postgres = settings.postgres();
        if (postgres != null) {
            stores.put("postgres", workDir -> PostgresStore.start(postgres, workDir, set.dimension(), set.isAngular()));
        }
        Path redis = settings.redis();
        if (redis != null && set.isAngular()) {
            stores.put("redis", workDir -> RedisStore.start(redis, workDir));
        }
        for (Protocol protocol : Protocol.values()) {
            stores.put(
                    "grape-1-" + protocol,
                    workDir -> GrapeStore.start(1, protocol, workDir, set.dimension(), set.isAngular()));
        }
        stores.put(
                "grape-3",
                workDir -> GrapeStore.start(REPLICAS, Protocol.AERON, workDir, set.dimension(), set.isAngular()));
        return stores;
    }

    private void measure(VectorStore store) throws IOException {
        printProgress(store.name() + ": loading " + set.rows() + " points");
        try (StoreWorkload workload = new StoreWorkload(store, corpus)) {
            double loadSeconds = workload.loadAll();
            long startNs = System.nanoTime();
            double indexedSeconds = loadSeconds + (store.finishIndexing() - startNs) / 1e9;
            double recall = workload.chooseEf(settings.targetRecall());
            report.metadata(store.name() + ", width", workload.ef() == 0 ? "default" : Integer.toString(workload.ef()));
            printProgress(store.name() + ": searching at recall " + recall);
            Outcome warmUp = workload.searchClosedLoop(settings.inFlight(), WARM_UP_FACTOR * settings.seconds());
            Outcome saturated = workload.searchClosedLoop(settings.inFlight(), settings.seconds());
            workload.searchOpenLoop(settings.rate(), settings.seconds() / 4); // let the store settle
            MixedResult idle = searchDuringWrites(workload, shouldStop -> 0);
            printProgress(store.name() + ": searching during writes");
            MixedResult throttled =
                    searchDuringWrites(workload, shouldStop -> workload.load(THROTTLED_POINTS_PER_SECOND, shouldStop));
            MixedResult bulk = searchDuringWrites(workload, workload::load);
            report.addRow(
                    store.name(),
                    set.rows() / loadSeconds,
                    set.rows() / indexedSeconds,
                    recall,
                    saturated.responsesPerSecond(),
                    warmUp.responsesPerSecond(),
                    idle.searches().percentileMs(50),
                    idle.p99(),
                    throttled.p99(),
                    throttled.p99() / idle.p99(),
                    bulk.p99(),
                    bulk.p99() / idle.p99(),
                    bulk.points() / bulk.searches().elapsedSeconds(), // writes continue until the last search completes
                    warmUp.failed() + saturated.failed() + idle.failed() + throttled.failed() + bulk.failed(),
                    store.residentBytes() / (1 << 20));
        }
    }

    /**
     * The result of a mixed search and write workload.
     *
     * @param searches open-loop search results
     * @param points number of points written concurrently
     */
    private record MixedResult(Outcome searches, long points) {
        double p99() {
            return searches.percentileMs(99);
        }

        double failed() {
            return searches.failed();
        }
    }

    private MixedResult searchDuringWrites(StoreWorkload workload, ToLongFunction<LongPredicate> writes) {
        AtomicBoolean stop = new AtomicBoolean();
        CompletableFuture<Long> writtenPoints =
                CompletableFuture.supplyAsync(() -> writes.applyAsLong(first -> stop.get()), task -> {
                    Thread thread = new Thread(task, "writes");
                    thread.setDaemon(true);
                    thread.start();
                });
        Outcome searches = workload.searchOpenLoop(settings.rate(), settings.seconds());
        stop.set(true);
        return new MixedResult(searches, writtenPoints.join());
    }

    private void printProgress(String line) {
        progress.println(line);
        progress.flush();
    }
}
