package io.grape.server.metrics;

import io.grape.store.group.PerReplica;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Sums a counter over the local replicas, including those removed since an earlier call. A plain sum would decrease
 * when a replica is moved or rebuilt, which Prometheus takes for a restart, and would lose the events that caused the
 * rebuild. Thread-safe.
 *
 * @param <C> holds one replica's counters; compared by identity
 */
final class ReplicaTotal<C> implements LongSupplier {
    private final PerReplica<C, C> replicas;
    private final ToLongFunction<C> counter;
    private long removedTotal;

    ReplicaTotal(Supplier<List<C>> source, ToLongFunction<C> counter) {
        this.counter = counter;
        replicas =
                new PerReplica<>(source, replica -> replica, replica -> removedTotal += counter.applyAsLong(replica));
    }

    @Override
    public synchronized long getAsLong() {
        long currentTotal = replicas.get().stream().mapToLong(counter).sum();
        return removedTotal + currentTotal;
    }
}
