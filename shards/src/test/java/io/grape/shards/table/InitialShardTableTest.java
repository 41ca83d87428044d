package io.grape.shards.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InitialShardTableTest {
    @Test
    void shardsAreSpreadEvenlyOverDataGroupsOnly() {
        ShardTable table = InitialShardTable.of(1024, 5, List.of(1, 2, 3));
        assertThat(table.groupCount()).isEqualTo(6);
        assertThat(ShardCoverage.of(table, 0)).isEqualTo(ShardCoverage.NONE);
        int shards = 0;
        for (int group = 1; group <= 5; group++) {
            int count = ShardCoverage.of(table, group).count();
            assertThat(count).isBetween(204, 205);
            shards += count;
        }
        assertThat(shards).isEqualTo(1024);
        assertThat(table.soleOwner()).isEqualTo(ShardTable.MULTIPLE_OWNERS);
    }

    @Test
    void ownershipDependsOnlyOnShardAndGroupCounts() {
        assertThat(IntStream.range(0, 64).map(InitialShardTable.of(64, 64, List.of(1))::groupOf))
                .doesNotHaveDuplicates();
        assertThat(InitialShardTable.of(64, 1, List.of(1)).soleOwner()).isEqualTo(1);
        ShardTable singleNode = InitialShardTable.of(64, 3, List.of(1));
        ShardTable twoNodes = InitialShardTable.of(64, 3, List.of(7, 8));
        for (int shard = 0; shard < 64; shard++) {
            assertThat(singleNode.groupOf(shard)).isEqualTo(twoNodes.groupOf(shard));
        }
    }

    @Test
    void rejectsMoreGroupsThanShards() {
        assertThatThrownBy(() -> InitialShardTable.of(4, 5, List.of(1)))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("between 1 and the number of shards (4), but was 5");
    }

    @Test
    void oneMoreGroupChangesFewOwners() {
        ShardTable nine = InitialShardTable.of(4096, 9, List.of(1));
        ShardTable ten = InitialShardTable.of(4096, 10, List.of(1));
        assertThat(IntStream.range(0, 4096)
                        .filter(shard -> nine.groupOf(shard) != ten.groupOf(shard))
                        .count())
                .as("a tenth is the minimum, and round-robin assignment would change nine tenths")
                .isLessThan(4096 / 5);
    }

    @Test
    void ownersEqualTheRingPlacementWithOneReplica() {
        for (int shards : new int[] {1, 16, 64, 1024}) {
            for (int groups = 1; groups <= Math.min(shards, 20); groups++) {
                Topology topology = Topology.of(
                        IntStream.rangeClosed(1, groups).mapToObj(NodeSpec::of).toList());
                ShardTable table = InitialShardTable.of(shards, groups, List.of(1));
                assertThat(IntStream.range(0, shards).map(table::groupOf).toArray())
                        .isEqualTo(RingPlacement.place(topology, shards, 1).slots());
            }
        }
    }

    /** Existing logs are replayed from this table. */
    @Test
    void assignmentIsStableAcrossReleases() {
        assertThat(InitialShardTable.of(1024, 3, List.of(1)).ownersHash()).isEqualTo(19_669_560);
    }
}
