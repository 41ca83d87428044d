package io.grape.benchmarks.harness;

import io.grape.client.CollectionClient;
import io.grape.client.collection.Consistency;
import io.grape.model.Point;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Writes and searches {@link Points} through the collection API, as an application would. Thread-safe. */
public record BenchCollection(CollectionClient api) {
    /** Number of points in each request of a load. */
    public static final int BATCH_POINTS = 128;

    /** Number of concurrent requests of a load. */
    public static final int BATCHES_IN_FLIGHT = 16;

    /** Returns a view that reads at another consistency level. */
    public BenchCollection withConsistency(Consistency level) {
        return new BenchCollection(api.withConsistency(level));
    }

    /** Upserts the points with ids from 0 to {@code count - 1} and returns the elapsed seconds. Throws on failure. */
    public double load(int count, LongFunction<float[]> vectors) {
        Load batches = Load.closed(BATCHES_IN_FLIGHT, number -> api.upsertAsync(batch(number, count, vectors)));
        return batches.runRequests(Math.ceilDiv(count, BATCH_POINTS))
                .requireSuccess()
                .elapsedSeconds();
    }

    /** Returns one batch of a load of {@code count} points. */
    public static List<Point> batch(long number, long count, LongFunction<float[]> vectors) {
        return LongStream.range(number * BATCH_POINTS, Math.min(count, (number + 1) * BATCH_POINTS))
                .mapToObj(id -> Points.of(id, vectors.apply(id)))
                .toList();
    }

    /** Returns a random vector of the collection's dimension. */
    public float[] randomVector(long seed) {
        return Points.randomVector(seed, api.info().dimension());
    }

    /** Upserts one point with a random vector. */
    public CompletableFuture<?> write(long id, long seed) {
        return api.upsertAsync(List.of(Points.of(id, randomVector(seed))));
    }

    /** Returns the ids of the nearest points. Fails if a hit lacks its payload. */
    public CompletableFuture<int[]> search(float[] query) {
        return api.queryAsync(Points.nearest(query)).thenApply(Points::checkedIds);
    }

    /** Returns an open loop that overwrites the points with ids below {@code idCount} in turn, with new vectors. */
    public Load overwrites(int perSecond, int idCount) {
        return Load.open(perSecond, number -> write(number % idCount, idCount + number));
    }

    /** Returns an open loop of searches for random vectors. */
    public Load searches(int perSecond) {
        return Load.open(perSecond, number -> search(randomVector(-1 - number)));
    }
}
