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
 * Open-loop searches and single-point inserts, each on its own thread. Records acknowledged ids for the final data
 * loss check.
 */
final class ClientWorkload {
    private static final int K = 10;

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final OpenLoop searches;
    private final OpenLoop writes;
    private final ConcurrentSkipListSet<Long> acknowledgedIds = new ConcurrentSkipListSet<>();

    /**
     * Client-side results of one phase.
     *
     * @param searches search results
     * @param writes write results
     */
    record PhaseResult(Outcome searches, Outcome writes) {
        /** The result of an empty phase. */
        static final PhaseResult EMPTY = new PhaseResult(Outcome.EMPTY, Outcome.EMPTY);

        /** Returns the combined result of this phase and the following one. */
        PhaseResult plus(PhaseResult next) {
            return new PhaseResult(searches.plus(next.searches), writes.plus(next.writes));
        }
    }

    /**
     * Creates a workload.
     *
     * @param firstId first point id to insert; lower ids are preloaded
     */
    ClientWorkload(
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
                .thenAccept(result -> acknowledgedIds.add(id));
    }

    /** Generates a vector deterministically from a number, so that vectors need not be stored. */
    float[] vector(long number) {
        SplittableRandom random = new SplittableRandom(number);
        float[] vector = new float[collection.dimension()];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = (float) (random.nextDouble() - 0.5);
        }
        return vector;
    }

    /** Runs searches and writes until the condition becomes true. */
    PhaseResult runUntil(BooleanSupplier shouldStop) {
        AtomicReference<Outcome> writeResult = new AtomicReference<>();
        AtomicBoolean stop = new AtomicBoolean();
        Thread writer = new Thread(() -> writeResult.set(writes.runUntil(stop::get)), "writes");
        writer.start();
        Outcome searchResult = searches.runUntil(shouldStop);
        stop.set(true);
        try {
            writer.join();
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
        return new PhaseResult(searchResult, writeResult.get());
    }

    /** Returns the ids of all acknowledged points in ascending order. */
    long[] acknowledgedIds() {
        return acknowledgedIds.stream().mapToLong(Long::longValue).toArray();
    }
}
