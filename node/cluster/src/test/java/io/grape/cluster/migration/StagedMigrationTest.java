package io.grape.cluster.migration;

import org.junit.jupiter.api.Tag;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.group.ShardViews;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.StagingStores;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrations that begin before feature version 3. */
class StagedMigrationTest extends MigrationDriverTest {
    @Test
    void cutoverRunsInSlicesThatReadersCannotSee(@TempDir Path directory) {
        Set<List<Long>> sizes = new LinkedHashSet<>();
        betweenSlices = () -> {
            sizes.add(List.of(store(1).size(), store(2).size()));
            assertThat(OwnedShards.isChanging((groups.get(2).data().shards()).ownershipVersion()))
                    .isFalse();
        };
        assertThat(ownerAfterMigration(directory, 3_000, 64L << 20)).isEqualTo(2);
        assertThat(sizes).containsExactly(List.of(3_000L, 0L), List.of(3_000L, 3_000L));
    }

    @Test
    void concurrentMigrationsShareStagingStoreAndReleaseIt(@TempDir Path directory) {
        List<Integer> shards = IntStream.range(0, router.table().shardCount())
                .filter(shard -> router.table().groupOf(shard) == 1)
                .limit(4)
                .boxed()
                .toList();
        fill(directory, shards, 4_000, 64L << 20);
        long hash = store(1).stateHash();
        shards.forEach(shard -> driver.request(shard, 2, MigrationRequester.Callback.NO_OP));
        run();
        assertThat(store(2).stateHash()).isEqualTo(hash);
        assertThat(store(1).size()).isZero();
        assertThat(StagingStores.lastId(machines.get(2).save())).isEqualTo(-1);
        assertThat(machines.get(2).stores().byId()).containsOnlyKeys(1);
        machines.forEach(StateMachine::close);
    }

    @Test
    void stopsCopyingOnceDestinationLacksCapacity(@TempDir Path directory) {
        long[] maxStagedBytes = new long[1];
        onAppliedIndexRead = () -> maxStagedBytes[0] =
                Math.max(maxStagedBytes[0], groups.get(2).data().shards().incomingBytes());

        assertThat(ownerAfterMigration(directory, 15_000, 2L << 20)).isEqualTo(1);
        assertThat(maxStagedBytes[0]).isBetween(1L, 2L << 20);
    }

    @Test
    void migrationThatBeganBeforeTheUpgradeStaysStaged(@TempDir Path directory) {
        fill(directory, List.of(SHARD), 1_000, 64L << 20);
        long hash = store(1).stateHash();
        driver.request(SHARD, 2, MigrationRequester.Callback.NO_OP);
        runUntil(() -> shards(2).views(SHARD).destination().ownership().staging() != 0);
        assertThat(shards(2).save()[0]).as("state version of 0.2.0").isEqualTo((byte) 3);
        assertThat(shards(2).views(SHARD).encode()).hasSize(ShardViews.ENCODED_BYTES);
        activateInPlace(1);
        activateInPlace(2);

        runUntil(() -> router.table().groupOf(SHARD) == 2);
        assertThat(store(2).size()).isZero();
        run();

        assertThat(migration().isFinished()).isTrue();
        assertThat(store(2).stateHash()).isEqualTo(hash);
        assertThat(store(1).size()).isZero();
        machines.forEach(StateMachine::close);
    }
}
