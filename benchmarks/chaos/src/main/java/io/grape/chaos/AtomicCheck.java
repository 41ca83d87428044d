package io.grape.chaos;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.UpdateException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.shards.ShardTable;
import io.grape.simulation.check.Violation;
import io.grape.simulation.workload.AtomicHistory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Replaces documents and transfers between points under migrating shard keys; see {@link AtomicHistory}. Thread-safe. */
final class AtomicCheck implements AutoCloseable {
    static final CollectionSchema SCHEMA = AtomicHistory.SCHEMA.sharding(Sharding.BY_KEY);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** A document has at least two chunks, so a padded one exceeds the size at which other writes are divided. */
    private static final int PADDING_BYTES = MessageLimits.PART_BYTES / 2;

    private final GrapeClient client;
    private final CollectionClient collection;
    private final List<AtomicHistory> histories;
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private volatile boolean isStopped;

    /** Connects, and chooses keys in the given shards. */
    AtomicCheck(LocalCluster cluster, CollectionInfo info, Set<Integer> shards) {
        client = ClusterMonitor.connect(cluster, Duration.ofMinutes(5), TIMEOUT);
        collection = client.collection(info);
        ShardTable table = client.shards().table();
        histories = AtomicHistory.ofKeys(
                stored -> shards.contains(table.shardOf(info.id(), stored.high(), stored.low())), PADDING_BYTES);
    }

    /** Sends requests until {@link #stop}, or throws {@link Violation}. Run it on several threads, so that they overlap. */
    void run(RandomGenerator random) {
        while (!isStopped) {
            AtomicHistory history = histories.get(random.nextInt(histories.size()));
            try {
                if (history.isInitialized() && random.nextBoolean()) {
                    read(history, random.nextBoolean(), random);
                } else {
                    write(history.beginWrite(random));
                }
            } catch (GrapeException _) {
                failures.incrementAndGet();
            }
            LockSupport.parkNanos(random.nextLong(2 * PAUSE.toNanos()));
        }
    }

    private void write(AtomicHistory.Write write) {
        try {
            collection.update(write.operations());
        } catch (UpdateException failure) {
            write.onFailure(failure);
            throw failure;
        }
        write.onApplied().run();
        writes.incrementAndGet();
    }

    private void read(AtomicHistory history, boolean isLinearizable, RandomGenerator random) {
        Consumer<List<Hit>> check = history.beginRead(isLinearizable);
        check.accept(collection
                .withConsistency(isLinearizable ? Consistency.LINEARIZABLE : Consistency.LOCAL)
                .query(history.randomQuery(random))
                .hits());
    }

    void stop() {
        isStopped = true;
    }

    /** Reads every key from the healed cluster, and returns a violation unless that succeeds. */
    Optional<String> finish(RandomGenerator random) {
        try {
            for (AtomicHistory history : histories) {
                if (!history.isInitialized()) {
                    write(history.beginWrite(random));
                }
                read(history, true, random);
            }
            return Optional.empty();
        } catch (GrapeException | Violation failure) {
            return Optional.of("the last read of the atomic writes failed with " + failure);
        }
    }

    String summary() {
        long reads = histories.stream().mapToLong(AtomicHistory::verifiedReads).sum();
        return writes + " writes, " + reads + " reads verified, " + failures + " requests rejected or interrupted";
    }

    @Override
    public void close() {
        client.close();
    }
}
