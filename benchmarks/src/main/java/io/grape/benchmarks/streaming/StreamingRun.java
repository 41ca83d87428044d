package io.grape.benchmarks.streaming;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.stores.StreamingStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** Sends the writes of a runbook to one store, and records searches beside them. One thread calls all methods. */
final class StreamingRun {
    static final int SEARCH_THREADS = 8;
    static final int THROUGHPUT_THREADS = 4;
    static final double UNPACED = Double.POSITIVE_INFINITY;

    private final StreamingStore store;
    private final Runbook runbook;
    private final LongFunction<float[]> queries;
    private volatile Window sent = Window.EMPTY;
    private volatile Window acknowledged = Window.EMPTY;

    StreamingRun(StreamingStore store, Runbook runbook, LongFunction<float[]> queries) {
        this.store = store;
        this.runbook = runbook;
        this.queries = queries;
    }

    /** Sends writes one at a time, so a store that cannot sustain the rate takes longer. Throws if one fails. */
    void write(List<Window> writes, double upsertsPerSecond) {
        write(writes, upsertsPerSecond, Double.POSITIVE_INFINITY);
    }

    /** Continues the churn for at most a duration. */
    void churnFor(double seconds, double upsertsPerSecond) {
        List<Window> churn = runbook.churn();
        write(churn.subList(churn.indexOf(acknowledged) + 1, churn.size()), upsertsPerSecond, seconds);
    }

    private void write(List<Window> writes, double upsertsPerSecond, double maxSeconds) {
        long startNs = System.nanoTime();
        int first = acknowledged.to();
        for (Window next : writes) {
            sent = next;
            runbook.write(store, acknowledged, next);
            acknowledged = next;
            BenchCluster.pause((next.to() - first) / upsertsPerSecond - (System.nanoTime() - startNs) / 1e9);
            if ((System.nanoTime() - startNs) / 1e9 >= maxSeconds) {
                return;
            }
        }
    }

    /** Starts searching at a fixed rate. Waiting for a free thread counts towards the latency. */
    BackgroundTask<Searches> searchAt(int perSecond) {
        return BackgroundTask.call("searches", isStopped -> searchAt(perSecond, load -> load.runUntil(isStopped)));
    }

    /** Runs a number of searches at a fixed rate. */
    Searches searchAt(int perSecond, int count) {
        return searchAt(perSecond, load -> load.runRequests(count));
    }

    private Searches searchAt(int perSecond, Consumer<Load> runner) {
        Queue<Searches.Search> log = new ConcurrentLinkedQueue<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(SEARCH_THREADS)) {
            runner.accept(Load.openTimed(
                    perSecond,
                    (number, dueNs) -> CompletableFuture.runAsync(() -> log.add(search(number, dueNs)), threads)));
        }
        return new Searches(List.copyOf(log));
    }

    /** Starts searching as fast as the store responds. */
    BackgroundTask<Searches> saturate() {
        return BackgroundTask.call("searches", isStopped -> saturateWhile(_ -> !isStopped.getAsBoolean()));
    }

    /** Searches as fast as the store responds, while the number of the next search passes a test. */
    Searches saturateWhile(LongPredicate shouldSend) {
        Queue<Searches.Search> log = new ConcurrentLinkedQueue<>();
        AtomicLong numbers = new AtomicLong();
        try (ExecutorService threads = Executors.newFixedThreadPool(THROUGHPUT_THREADS)) {
            for (int i = 0; i < THROUGHPUT_THREADS; i++) {
                threads.execute(() -> LongStream.generate(numbers::getAndIncrement)
                        .takeWhile(shouldSend)
                        .forEach(number -> log.add(search(number, System.nanoTime()))));
            }
        }
        return new Searches(List.copyOf(log));
    }

    private Searches.Search search(long number, long dueNs) {
        float[] query = queries.apply(number);
        Window before = acknowledged;
        try {
            int[] hits = store.nearestIds(query);
            Window after = sent;
            return new Searches.Search(
                    dueNs, System.nanoTime() - dueNs, () -> runbook.recall(query, hits, before, after), null);
        } catch (RuntimeException e) {
            return new Searches.Search(dueNs, System.nanoTime() - dueNs, () -> Double.NaN, e);
        }
    }

    Sample sample() throws IOException {
        return Sample.of(store, acknowledged.to());
    }

    /** Starts taking samples at an interval. */
    BackgroundTask<List<Sample>> sampleEvery(double seconds) {
        return BackgroundTask.call("samples", isStopped -> {
            List<Sample> samples = new ArrayList<>();
            while (!isStopped.getAsBoolean()) {
                samples.add(sample());
                BenchCluster.pause(seconds);
            }
            return samples;
        });
    }
}
