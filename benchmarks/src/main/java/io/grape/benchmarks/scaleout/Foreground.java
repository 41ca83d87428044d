package io.grape.benchmarks.scaleout;

import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * The users: searches and writes of one new point each, both on a schedule. A thread for either; the ids of acknowledged points are kept, to
 * be looked for in the end.
 */
final class Foreground {
    private static final int K = 10;

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final OpenLoop searches;
    private final OpenLoop writes;
    private final ConcurrentSkipListSet<Long> acknowledged = new ConcurrentSkipListSet<>();

    /**
     * What users saw in a stretch of time.
     *
     * @param searches that they made
     * @param writes   that they made
     */
    record Seen(Outcome searches, Outcome writes) {
        /** In no time. */
        static final Seen NOTHING = new Seen(Outcome.NONE, Outcome.NONE);

        /** Returns what they saw in two stretches one after the other. */
        Seen plus(Seen next) {
            return new Seen(searches.plus(next.searches), writes.plus(next.writes));
        }
    }

    /**
     * @param firstId of the points that are written; the ones below are there already
     */
    Foreground(
            GrapeClient client, CollectionInfo collection, long firstId, int searchesPerSecond, int writesPerSecond) {
        this.client = client;
        this.collection = collection;
        this.searches = new OpenLoop(searchesPerSecond, this::search);
        this.writes = new OpenLoop(writesPerSecond, number -> write(firstId + number));
    }

    private CompletableFuture<?> search(long number) {
        return client.searchAsync(collection, vector(-1 - number), K, Consistency.LINEARIZABLE);
    }

    private CompletableFuture<?> write(long id) {
        return client.upsertAsync(collection, new PointBatch(collection.dimension()).add(id, vector(id)))
                .thenAccept(result -> acknowledged.add(id));
    }

    /** Returns the vector of a number: the same for the same number, so that it need not be kept. */
    float[] vector(long number) {
        SplittableRandom random = new SplittableRandom(number);
        float[] vector = new float[collection.dimension()];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = (float) (random.nextDouble() - 0.5);
        }
        return vector;
    }

    /** Uses the cluster until told otherwise. */
    Seen until(BooleanSupplier ended) {
        AtomicReference<Outcome> written = new AtomicReference<>();
        AtomicBoolean stop = new AtomicBoolean();
        Thread writer =
                new Thread(() -> written.set(writes.until(stop::get)), "writes");
        writer.start();
        Outcome searched = searches.until(ended);
        stop.set(true);
        try {
            writer.join();
        } catch (InterruptedException wakeUp) {
            Thread.currentThread().interrupt();
        }
        return new Seen(searched, written.get());
    }

    /** Returns the ids of the points that were acknowledged, ascending. */
    long[] acknowledged() {
        return acknowledged.stream().mapToLong(Long::longValue).toArray();
    }
}
