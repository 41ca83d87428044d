package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.stores.VectorStore.Api;
import io.grape.benchmarks.vectors.data.Corpus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Loads one store, and reports the rate of each API and the memory used. Not thread-safe. */
final class LoadWorkload implements AutoCloseable {
    static final int IN_FLIGHT = 4;

    private final ExecutorService writers = Executors.newFixedThreadPool(IN_FLIGHT);
    private final VectorStore store;
    private final Map<String, Api> apis;
    private final Corpus corpus;
    private final Report report;

    LoadWorkload(VectorStore store, Corpus corpus, Report report) {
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

    void measureMemory() {
        if (!store.pids().isEmpty()) {
            report.row(names().getFirst()).lower("MiB", 0, ProcStat.proportionalBytes(store.pids()) / ProcStat.MIB);
        }
    }

    @Override
    public void close() {
        writers.close();
    }
}
