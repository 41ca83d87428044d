package io.grape.benchmarks.searchunderingest;

import io.grape.benchmarks.vectors.data.FloatRows;
import io.grape.vectors.Searcher;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs searches at a fixed rate. Latency is measured from each search's scheduled start time to avoid coordinated
 * omission. Not thread-safe.
 */
final class OpenLoopSearcher {
    private static final int K = 10;
    private static final int RECALL_QUERIES = 300;
    private static final long MAX_LATENCY_NS = TimeUnit.MINUTES.toNanos(1);

    private final Searcher searcher;
    private final FloatRows queries;
    private final float[] row;
    private final UnsafeBuffer query;
    private final int ef;
    private int nextQuery;

    /**
     * Latencies recorded during one run.
     *
     * @param latencyNs time from scheduled start to completion
     * @param serviceNs time from actual start to completion
     */
    record Latencies(Histogram latencyNs, Histogram serviceNs) {
        /** Returns the merged histograms of both runs. */
        Latencies plus(Latencies other) {
            Latencies merged = new Latencies(latencyNs.copy(), serviceNs.copy());
            merged.latencyNs.add(other.latencyNs);
            merged.serviceNs.add(other.serviceNs);
            return merged;
        }

        long searchCount() {
            return latencyNs.getTotalCount();
        }

        double micros(double percentile) {
            return latencyNs.getValueAtPercentile(percentile) / 1e3;
        }

        double serviceMicros(double percentile) {
            return serviceNs.getValueAtPercentile(percentile) / 1e3;
        }
    }

    OpenLoopSearcher(Searcher searcher, FloatRows queries, int dimension, int ef) {
        this.searcher = searcher;
        this.queries = queries;
        this.row = new float[dimension];
        this.query = new UnsafeBuffer(new byte[dimension * Float.BYTES]);
        this.ef = ef;
    }

    Latencies run(int perSecond, double seconds) {
        Latencies result = new Latencies(new Histogram(MAX_LATENCY_NS, 3), new Histogram(MAX_LATENCY_NS, 3));
        long intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        long count = (long) (seconds * perSecond);
        long runStartNs = System.nanoTime();
        for (long i = 0; i < count; i++) {
            loadQuery(nextQuery++);
            long intendedNs = runStartNs + i * intervalNs;
            spinUntil(intendedNs);
            long startNs = System.nanoTime();
            searcher.search(query, 0, K, ef);
            long endNs = System.nanoTime();
            result.latencyNs().recordValue(Math.clamp(endNs - intendedNs, 0, MAX_LATENCY_NS));
            result.serviceNs().recordValue(Math.clamp(endNs - startNs, 0, MAX_LATENCY_NS));
        }
        return result;
    }

    /**
     * Returns the current recall relative to exact search. Points must not be added during the call, but indexing may
     * continue.
     */
    double recall() {
        int count = Math.min(RECALL_QUERIES, queries.count());
        List<Set<Long>> found = new ArrayList<>();
        // Run all approximate searches first: the exact ones take seconds, during which the indexing backlog shrinks.
        for (int i = 0; i < count; i++) {
            loadQuery(i);
            found.add(ids(searcher.search(query, 0, K, ef)));
        }
        long hits = 0;
        for (int i = 0; i < count; i++) {
            loadQuery(i);
            hits += ids(searcher.search(query, 0, K)).stream()
                    .filter(found.get(i)::contains)
                    .count();
        }
        return (double) hits / (K * count);
    }

    private Set<Long> ids(int count) {
        return IntStream.range(0, count).mapToObj(searcher::idLow).collect(Collectors.toSet());
    }

    private void loadQuery(int number) {
        queries.read(number % queries.count(), row);
        for (int i = 0; i < row.length; i++) {
            query.putFloat(i * Float.BYTES, row[i], ByteOrder.LITTLE_ENDIAN);
        }
    }

    /** Busy-spins, because sleeping would add scheduler wake-up latency to the measurement. */
    private static void spinUntil(long intendedNs) {
        while (System.nanoTime() - intendedNs < 0) {
            Thread.onSpinWait();
        }
    }
}
