package io.grape.chaos;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Writes increasing numbers to points in all groups, each after the previous one was acknowledged. At any instant the
 * collection therefore holds the numbers from 0 without a gap. Used by one thread at a time.
 */
final class WriteChain {
    static final String COLLECTION = "chain";

    private int acknowledged;

    /** Returns the number of acknowledged writes. */
    int acknowledged() {
        return acknowledged;
    }

    /** Writes on another thread while an action runs. After a failed write, the next call repeats it. */
    <T> T during(GrapeClient client, Supplier<T> action) {
        CollectionClient chain = client.createCollection(COLLECTION, 1, Metric.DOT);
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        CompletableFuture<Void> writes = CompletableFuture.runAsync(
                () -> writeUntil(chain, end),
                task -> Thread.ofPlatform().daemon().start(task));
        try {
            return action.get();
        } finally {
            end.complete(true);
            writes.join();
        }
    }

    private void writeUntil(CollectionClient chain, CompletableFuture<Boolean> end) {
        try {
            while (!end.isDone()) {
                // Reversed ids spread consecutive writes over the ranges that a backup copies.
                chain.upsert(Point.of(Long.reverse(acknowledged), new float[] {acknowledged}));
                acknowledged++;
            }
        } catch (GrapeException failure) {
            if (failure.code() == ErrorCode.INTERNAL) {
                throw failure;
            }
        }
    }

    /** Throws unless a restored copy shows one instant, after at least {@code minWrites} writes. */
    static void check(CollectionClient restored, int minWrites) {
        BitSet numbers = new BitSet();
        restored.scrollAll(ScrollRequest.all().limit(1000).withVectors(VectorSelector.ALL))
                .forEach(hit -> numbers.set((int) hit.vector()[0]));
        if (numbers.nextClearBit(0) < Math.max(minWrites, numbers.length())) {
            throw new IllegalStateException("the backup lacks write " + numbers.nextClearBit(0) + ", but its last is "
                    + (numbers.length() - 1) + ", and " + minWrites + " were acknowledged before it started");
        }
    }
}
