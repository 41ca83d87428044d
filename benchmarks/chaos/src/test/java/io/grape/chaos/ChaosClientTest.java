package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ChaosClientTest {
    private static final int COLLECTION = 1;

    @Test
    void contendedKeysNeverFallInMigratingShards() {
        ShardTable table = InitialShardTable.of(1024, 3, List.of(1, 2, 3));
        ChaosClient.SharedState shared = new ChaosClient.SharedState(table, COLLECTION);
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(1);
        Set<Integer> contended = new TreeSet<>();
        for (int epoch = 0; epoch < 10_000; epoch++) {
            contended.add(table.shardOf(COLLECTION, 0, shared.randomKey(epoch, random)));
        }
        assertThat(shared.ledgerShards()).hasSize(4);
        assertThat(contended).hasSizeGreaterThan(1000).doesNotContainAnyElementsOf(shared.ledgerShards());
    }

    @Test
    void reportsUncaughtClientException() {
        ClientThreads threads = new ClientThreads();
        threads.start("first", () -> {});
        threads.start("second", () -> {
            throw new IllegalStateException("unexpected response");
        });
        assertThat(threads.join())
                .containsExactly("second failed with java.lang.IllegalStateException: unexpected response");
    }
}
