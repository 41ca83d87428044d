package io.grape.cli.demo;

import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.model.query.QueryRequest;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Measures the client-side latency of sequential searches. Not thread-safe. */
final class SearchTimer {
    private static final int WARMUP_SEARCHES = 20;
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final long SEED = 20_000;

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final WordVectors words;

    SearchTimer(GrapeClient client, CollectionInfo collection, WordVectors words) {
        this.client = client;
        this.collection = collection;
        this.words = words;
    }

    /** Runs top-{@code k} searches for words chosen with a fixed seed and returns the latencies in nanoseconds. */
    Histogram measure(int searches, int k, Consistency consistency) {
        SplittableRandom random = new SplittableRandom(SEED);
        Histogram histogram = new Histogram(TimeUnit.MINUTES.toNanos(1), SIGNIFICANT_DIGITS);
        for (int i = -WARMUP_SEARCHES; i < searches; i++) {
            float[] query = words.vector(random.nextInt(words.count()));
            long startNs = System.nanoTime();
            client.collection(collection)
                    .withConsistency(consistency)
                    .query(QueryRequest.nearest(query).limit(k));
            long elapsedNs = System.nanoTime() - startNs;
            if (i >= 0) {
                histogram.recordValue(Math.min(elapsedNs, histogram.getHighestTrackableValue()));
            }
        }
        return histogram;
    }
}
