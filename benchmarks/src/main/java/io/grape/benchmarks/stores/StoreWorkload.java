package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.stores.VectorStore.Api;
import io.grape.benchmarks.vectors.data.Corpus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/** The measurements of one store, each of which adds columns to the rows of its APIs. Not thread-safe. */
final class StoreWorkload implements AutoCloseable {
    static final int IN_FLIGHT = 4;
    static final int SEARCHES_PER_SECOND = 100;
    static final int PACED_POINTS_PER_SECOND = 1_000;

    private static final int ROUNDS = 3;

    /** The largest value that pgvector accepts. */
    private static final int MAX_EF = 1_000;

    /** If a stall occupies all of these threads, searches queue and the wait counts towards their latency. */
    private final ExecutorService searchers = Executors.newFixedThreadPool(2 * IN_FLIGHT);

    private final ExecutorService writers = Executors.newFixedThreadPool(IN_FLIGHT);
    private final VectorStore store;
    private final Map<String, Api> apis;
    private final Corpus corpus;
    private final Report report;

    StoreWorkload(VectorStore store, Corpus corpus, Report report) {
        this.store = store;
        this.apis = store.apis();
        this.corpus = corpus;
        this.report = report;
    }

    /** Returns the row names of the APIs. */
    List<String> names() {
        return List.copyOf(apis.keySet());
    }

    /** Upserts the first rows of the dataset through an API, and returns the elapsed seconds. */
    double load(String name, int rows) {
        return Load.closed(IN_FLIGHT, batch -> upsert(apis.get(name), batch, rows))
                .runRequests(Math.ceilDiv(rows, BenchCollection.BATCH_POINTS))
                .requireSuccess()
                .elapsedSeconds();
    }

    private CompletableFuture<?> upsert(Api api, long batch, long rows) {
        return CompletableFuture.runAsync(() -> api.upsert(BenchCollection.batch(batch, rows, corpus::row)), writers);
    }

    /** Loads and indexes the dataset. The store must be empty. */
    void measureLoad(String name) {
        int rows = corpus.rowCount();
        double seconds = load(name, rows);
        report.row(name)
                .higher("points/s", 0, rows / seconds)
                .higher("points/s, including indexing", 0, rows / (seconds + store.finishIndexing()));
    }

    /** Selects the {@code ef} for a recall, and records the recall that each API then reaches. */
    void tune(double targetRecall) {
        String first = names().getFirst();
        int ef = smallestEf(candidate -> {
            store.setEf(candidate);
            return corpus.recall(apis.get(first)::search) >= targetRecall;
        });
        store.setEf(ef);
        report.metadata(first, store.settings()).metadata(first + ", width", Integer.toString(ef));
        apis.forEach((name, api) -> report.row(name).higher("recall@10", 3, corpus.recall(api::search)));
    }

    /** Finds the smallest sufficient value to within 5% by geometric bisection, or the maximum if there is none. */
    static int smallestEf(IntPredicate isSufficient) {
        int low = Points.K;
        int high = MAX_EF;
        while (high > Math.max(low + 1, 1.05 * low)) {
            int middle = (int) Math.round(Math.sqrt(low * high));
            if (isSufficient.test(middle)) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return high;
    }

    /** Warms up every API and then measures them in alternating rounds, so that none benefits from its position. */
    void measureSearches(int warmUpSearches, double seconds) {
        for (int round = 0; round < ROUNDS; round++) {
            apis.forEach((name, api) -> {
                Outcome warmUp = Load.serial(number -> search(api, number))
                        .runRequests(Math.ceilDiv(warmUpSearches, ROUNDS))
                        .requireSuccess();
                report.round(name).higher("searches/s in warm-up", 0, warmUp.responsesPerSecond());
            });
        }
        for (int round = 0; round < ROUNDS; round++) {
            apis.forEach((name, api) -> {
                double cpuBefore = ProcStat.totalCpuSeconds(store.pids());
                Outcome serial = Load.serial(number -> search(api, number))
                        .run(seconds / ROUNDS)
                        .requireSuccess();
                double cpuSeconds = ProcStat.totalCpuSeconds(store.pids()) - cpuBefore;
                report.round(name)
                        .lower("p50 us", 0, serial.percentileUs(50))
                        .lower("server CPU us", 0, 1e6 * cpuSeconds / serial.responses());
            });
        }
        // Concurrency takes new paths through the server, whose compilation must not count as the CPU time of a search.
        for (int round = 0; round < ROUNDS; round++) {
            apis.forEach((name, api) -> report.round(name).higher("searches/s", 0, throughput(api, seconds / ROUNDS)));
        }
        report.row(names().getFirst()).lower("MiB", 0, ProcStat.proportionalBytes(store.pids()) / ProcStat.MIB);
    }

    /** Each client thread has its own loop, because a shared sender would add two hand-offs to every search. */
    private double throughput(Api api, double seconds) {
        List<BackgroundTask<Outcome>> clients = new ArrayList<>();
        for (int i = 0; i < IN_FLIGHT; i++) {
            int firstQuery = i * corpus.queryCount() / IN_FLIGHT;
            Load load = Load.serial(number -> search(api, firstQuery + number));
            clients.add(BackgroundTask.call("searches", _ -> load.run(seconds).requireSuccess()));
        }
        return clients.stream()
                .mapToDouble(client -> client.finish().responsesPerSecond())
                .sum();
    }

    /** Measures open-loop searches through the first API while new points are written at three rates. */
    void measureDuringWrites(double seconds) {
        Api api = apis.get(names().getFirst());
        Load searches = Load.open(
                SEARCHES_PER_SECOND, number -> CompletableFuture.runAsync(() -> search(api, number), searchers));
        AtomicLong nextBatch = new AtomicLong(Math.ceilDiv(corpus.rowCount(), BenchCollection.BATCH_POINTS));
        Load.Request insert = _ -> upsert(api, nextBatch.getAndIncrement(), Long.MAX_VALUE);

        Outcome idle = searches.run(seconds);
        var pacedWrites = Load.open((double) PACED_POINTS_PER_SECOND / BenchCollection.BATCH_POINTS, insert)
                .start();
        Outcome paced = searches.run(seconds);
        pacedWrites.finish().requireSuccess();
        var bulkWrites = Load.closed(IN_FLIGHT, insert).start();
        Outcome bulk = searches.run(seconds);
        double batchesPerSecond = bulkWrites.finish().requireSuccess().responsesPerSecond();
        report.row(names().getFirst())
                .lower("idle p50 ms", 2, idle.percentileMs(50))
                .lower("idle p99 ms", 2, idle.percentileMs(99))
                .lower("paced p99 ms", 2, paced.percentileMs(99))
                .lower("paced / idle", 1, paced.percentileMs(99) / idle.percentileMs(99))
                .lower("bulk p99 ms", 2, bulk.percentileMs(99))
                .lower("bulk / idle", 1, bulk.percentileMs(99) / idle.percentileMs(99))
                .higher("bulk points/s", 0, batchesPerSecond * BenchCollection.BATCH_POINTS)
                .lower("not answered", 0, (double) (idle.failed() + paced.failed() + bulk.failed()));
    }

    private void search(Api api, long number) {
        int hits = api.search(corpus.query(number)).length;
        if (hits != Points.K) {
            throw new IllegalStateException("a search returned " + hits + " points, expected " + Points.K);
        }
    }

    @Override
    public void close() {
        searchers.close();
        writers.close();
    }
}
