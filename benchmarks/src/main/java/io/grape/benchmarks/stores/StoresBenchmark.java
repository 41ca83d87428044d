package io.grape.benchmarks.stores;

import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSet;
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
    private static final int PACED_POINTS_PER_SECOND = 1_000;
    private static final int REPLICAS = 3;
    private static final List<Column> COLUMNS = List.of(
            Column.higher("points/s", 0),
            Column.higher("points/s, including indexing", 0),
            Column.higher("recall@10", 3),
            Column.higher("searches/s", 0),
            Column.lower("idle p50 ms", 2),
            Column.lower("idle p99 ms", 2),
            Column.lower("paced p99 ms", 2),
            Column.lower("paced / idle", 1),
            Column.lower("bulk p99 ms", 2),
            Column.lower("bulk / idle", 1),
            Column.higher("bulk points/s", 0),
            Column.lower("not answered", 0),
            Column.lower("MiB", 0));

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
     * @param recall target recall for stores whose {@code ef} is tuned
     * @param postgres directory of the PostgreSQL binaries, or null to skip PostgreSQL
     * @param redis directory of the Redis binaries, or null to skip Redis
     */
    public record Settings(
            double seconds,
            int inFlight,
            int rate,
            double recall,
            @Nullable Path postgres,
            @Nullable Path redis) {}

    private interface Start {
        Store in(Path home) throws IOException;
    }

    private StoresBenchmark(Path home, VectorSet set, Settings settings, PrintWriter progress) throws IOException {
        this.set = set;
        this.corpus = Corpus.open(set);
        this.settings = settings;
        this.progress = progress;
        this.report = new Report(
                        "Vector stores, " + set.name() + ", " + set.rows() + " points, dimension " + set.dimension(),
                        COLUMNS)
                .facts(Machine.describe(home))
                .fact("durability", "writes wait for fsync; Grape with " + REPLICAS + " replicas waits for fsync on two nodes")
                .fact(
                        "writes",
                        StoreRun.WRITERS + " sessions, batches of " + StoreRun.BATCH + ", closed loop; paced: " + PACED_POINTS_PER_SECOND + " points per second from one session")
                .fact(
                        "searches",
                        "k " + StoreRun.K + "; throughput with " + settings.inFlight() + " in flight; open-loop latency at " + settings.rate() + " per second with no writes, paced writes and bulk writes")
                .fact(
                        "width",
                        "smallest ef that reaches recall " + settings.recall() + "; Grape uses its default");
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
        Path home = Directories.fresh(directory.toAbsolutePath());
        try {
            return new StoresBenchmark(home, set, settings, progress).measure(home);
        } finally {
            Directories.remove(home);
        }
    }

    private Report measure(Path home) throws IOException {
        for (Map.Entry<String, Start> each : stores().entrySet()) {
            Path own = home.resolve(each.getKey());
            try (Store store = each.getValue().in(own)) {
                report.fact(store.name(), store.settings());
                measure(store);
            } catch (PostgresStore.NoVectorsException absent) {
                say(absent.getMessage() + "; skipping PostgreSQL");
                report.fact("left out", String.valueOf(absent.getMessage()));
            }
            Directories.remove(own);
        }
        return report;
    }

    private Map<String, Start> stores() {
        Map<String, Start> stores = new LinkedHashMap<>();
        Path postgres = settings.postgres();
        if (postgres != null) {
            stores.put("postgres", home -> PostgresStore.start(postgres, home, set.dimension(), set.angular()));
        }
        Path redis = settings.redis();
        if (redis != null && set.angular()) {
            stores.put("redis", home -> RedisStore.start(redis, home));
        }
        stores.put("grape-1", home -> GrapeStore.start(1, home, set.dimension(), set.angular()));
        stores.put("grape-3", home -> GrapeStore.start(REPLICAS, home, set.dimension(), set.angular()));
        return stores;
    }

    private void measure(Store store) throws IOException {
        say(store.name() + ": loading " + set.rows() + " points");
        try (StoreRun run = new StoreRun(store, corpus)) {
            double loaded = run.loadAll();
            long beginNs = System.nanoTime();
            double indexed = loaded + (store.complete() - beginNs) / 1e9;
            double recall = run.chooseWidth(settings.recall());
            report.fact(store.name() + ", width", run.width() == 0 ? "default" : Integer.toString(run.width()));
            say(store.name() + ": searching at recall " + recall);
            Outcome most = run.searchAtMost(settings.inFlight(), settings.seconds());
            run.searchEvery(settings.rate(), settings.seconds() / 4); // let the store settle
            Beside idle = beside(run, ended -> 0);
            say(store.name() + ": searching during writes");
            Beside paced = beside(run, ended -> run.load(PACED_POINTS_PER_SECOND, ended));
            Beside bulk = beside(run, run::load);
            report.row(
                    store.name(),
                    set.rows() / loaded,
                    set.rows() / indexed,
                    recall,
                    most.perSecond(),
                    idle.searches().millis(50),
                    idle.p99(),
                    paced.p99(),
                    paced.p99() / idle.p99(),
                    bulk.p99(),
                    bulk.p99() / idle.p99(),
                    bulk.points() / bulk.searches().untilAnswered(), // writes continue until the last search completes
                    most.failed() + idle.failed() + paced.failed() + bulk.failed(),
                    store.residentBytes() / (1 << 20));
        }
    }

    /**
     * The result of a mixed search and write workload.
     *
     * @param searches open-loop search results
     * @param points number of points written concurrently
     */
    private record Beside(Outcome searches, long points) {
        double p99() {
            return searches.millis(99);
        }

        double failed() {
            return searches.failed();
        }
    }

    private Beside beside(StoreRun run, ToLongFunction<LongPredicate> writes) {
        AtomicBoolean stop = new AtomicBoolean();
        CompletableFuture<Long> written =
                CompletableFuture.supplyAsync(() -> writes.applyAsLong(first -> stop.get()), task -> {
                    Thread thread = new Thread(task, "writes");
                    thread.setDaemon(true);
                    thread.start();
                });
        Outcome searches = run.searchEvery(settings.rate(), settings.seconds());
        stop.set(true);
        return new Beside(searches, written.join());
    }

    private void say(String line) {
        progress.println(line);
        progress.flush();
    }
}
