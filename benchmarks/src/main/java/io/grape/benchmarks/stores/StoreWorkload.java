package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.harness.RoleCpu;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.stores.VectorStore.Api;
import io.grape.benchmarks.vectors.data.Corpus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** The measurements of one store, each of which adds columns to the rows of its APIs. Not thread-safe. */
final class StoreWorkload implements AutoCloseable {
    static final int IN_FLIGHT = 4;

    static final int ROUNDS = 3;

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
        int ef = EfTuning.smallestEf(candidate -> {
            store.setEf(candidate);
            return corpus.recall(apis.get(first)::search) >= targetRecall;
        });
        store.setEf(ef);
        report.metadata(first, store.settings()).metadata(first + ", width", Integer.toString(ef));
        apis.forEach((name, api) -> report.row(name).higher("recall@10", 3, corpus.recall(api::search)));
    }

    /** Warms up every API in alternating rounds, so that none benefits from its position. */
    void warmUp(int warmUpSearches) {
        for (int round = 0; round < ROUNDS; round++) {
            apis.forEach((name, api) -> {
                Outcome warmUp = Load.serial(number -> search(api, number))
                        .runRequests(Math.ceilDiv(warmUpSearches, ROUNDS))
                        .requireSuccess();
                report.round(name).higher("searches/s in warm-up", 0, warmUp.responsesPerSecond());
            });
        }
    }

    /** Runs one round of searches, one at a time, and adds the CPU time of each thread role to {@code roles}. */
    void measureLatency(double seconds, Report roles) {
        apis.forEach((name, api) -> {
            Supplier<RoleCpu> meter = RoleCpu.start(store.pids());
            Outcome serial =
                    Load.serial(number -> search(api, number)).run(seconds).requireSuccess();
            RoleCpu cpu = meter.get();
            report.round(name)
                    .lower("p50 us", 0, serial.percentileUs(50))
                    .lower("server CPU us", 0, 1e6 * cpu.serverSeconds() / serial.responses())
                    .lower("client CPU us", 0, 1e6 * cpu.clientSeconds() / serial.responses());
            cpu.addRound(roles, name, serial.responses());
        });
    }

    /** Runs one round of concurrent searches. */
    void measureThroughput(double seconds) {
        apis.forEach((name, api) -> report.round(name).higher("searches/s", 0, throughput(api, seconds)));
    }

    void measureMemory() {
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

    private void search(Api api, long number) {
        int hits = api.search(corpus.query(number)).length;
        if (hits != Points.K) {
            throw new IllegalStateException("a search returned " + hits + " points, expected " + Points.K);
        }
    }

    @Override
    public void close() {
        writers.close();
    }
}
