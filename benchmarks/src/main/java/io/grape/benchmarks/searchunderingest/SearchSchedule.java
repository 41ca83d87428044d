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
final class SearchSchedule {
    private static final int K = 10;
    private static final int RECALL_QUERIES = 300;
    private static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(1);

    private final Searcher searcher;
    private final FloatRows queries;
    private final float[] row;
    private final UnsafeBuffer query;
    private final int beam;
    private int next;

    /**
     * Latencies recorded during one run.
     *
     * @param latencyNs time from scheduled start to completion
     * @param serviceNs time from actual start to completion
     */
    record Outcome(Histogram latencyNs, Histogram serviceNs) {
        /** Returns the merged histograms of both runs. */
        Outcome plus(Outcome other) {
            Outcome both = new Outcome(latencyNs.copy(), serviceNs.copy());
            both.latencyNs.add(other.latencyNs);
            both.serviceNs.add(other.serviceNs);
            return both;
        }

        long searches() {
            return latencyNs.getTotalCount();
        }

        double micros(double percentile) {
            return latencyNs.getValueAtPercentile(percentile) / 1e3;
        }

        double serviceMicros(double percentile) {
            return serviceNs.getValueAtPercentile(percentile) / 1e3;
        }
    }

    SearchSchedule(Searcher searcher, FloatRows queries, int dimension, int beam) {
        this.searcher = searcher;
        this.queries = queries;
        this.row = new float[dimension];
        this.query = new UnsafeBuffer(new byte[dimension * Float.BYTES]);
        this.beam = beam;
    }

    Outcome run(int perSecond, double seconds) {
        Outcome outcome = new Outcome(new Histogram(HIGHEST_NS, 3), new Histogram(HIGHEST_NS, 3));
        long intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        long count = (long) (seconds * perSecond);
        long beginNs = System.nanoTime();
        for (long i = 0; i < count; i++) {
            prepare(next++);
            long intendedNs = beginNs + i * intervalNs;
            await(intendedNs);
            long startNs = System.nanoTime();
            searcher.search(query, 0, K, beam);
            long endNs = System.nanoTime();
            outcome.latencyNs().recordValue(Math.clamp(endNs - intendedNs, 0, HIGHEST_NS));
            outcome.serviceNs().recordValue(Math.clamp(endNs - startNs, 0, HIGHEST_NS));
        }
        return outcome;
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
            prepare(i);
            found.add(ids(searcher.search(query, 0, K, beam)));
        }
        long hits = 0;
        for (int i = 0; i < count; i++) {
            prepare(i);
            hits += ids(searcher.search(query, 0, K)).stream()
                    .filter(found.get(i)::contains)
                    .count();
        }
        return (double) hits / (K * count);
    }

    private Set<Long> ids(int count) {
        return IntStream.range(0, count).mapToObj(searcher::idLeast).collect(Collectors.toSet());
    }

    private void prepare(int number) {
        queries.read(number % queries.count(), row);
        for (int i = 0; i < row.length; i++) {
            query.putFloat(i * Float.BYTES, row[i], ByteOrder.LITTLE_ENDIAN);
        }
    }

    /** Busy-spins, because sleeping would add scheduler wake-up latency to the measurement. */
    private static void await(long intendedNs) {
        while (System.nanoTime() - intendedNs < 0) {
            Thread.onSpinWait();
        }
    }
}
