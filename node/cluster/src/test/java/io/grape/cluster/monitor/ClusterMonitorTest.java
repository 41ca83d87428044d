package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.migration.TestMigrations;
import io.grape.cluster.rebalance.RebalanceSettings;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.load.ShardLoad.Rates;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.digest.ShardContents;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClusterMonitorTest {
    private static final int SHARDS = 16;
    private static final double MS = 1_000_000;

    private static UnitStats stats(double cpuNs) {
        ShardLoad[] loads = LoadSampler.emptyLoads(SHARDS);
        Rates rates = new Rates(1, 1, 1, cpuNs);
        loads[3] = new ShardLoad(3, 1, rates, rates, 10, 0, 80);
        ClusterMonitor monitor = new ClusterMonitor(
                new ShardRouter(InitialShardTable.of(SHARDS, 1, List.of(1, 2))),
                new PeerHealthMonitor(Set::of, 100_000_000L, 0),
                List::of,
                new ClusterLoads(1, SHARDS, () -> 1, () -> loads),
                TestMigrations.unlimitedMeter(),
                new RebalanceSettings(PlannerLimits.DEFAULT, false),
                0);
        return monitor.stats();
    }

    @Test
    void reportsSignificantLoadToPlanner() {
        assertThat(stats(50 * MS).load(3)).isEqualTo(50 * MS);
        assertThat(stats(50 * MS).bytes(3)).isEqualTo(80);
    }

    @Test
    void sizesOfTheLastConsistencyCheckDoNotOverrideASample() {
        var lastCheck = new ShardContents(1, Map.of(), Map.of(0, 900L, 1, 900L, 2, 900L));
        long[] bytes = {0, 80, 0};
        ClusterMonitor.fillIfUnsampled(bytes, new int[] {0, 1}, lastCheck);
        ClusterMonitor.fillIfUnsampled(bytes, new int[] {2}, lastCheck);
        assertThat(bytes).containsExactly(0, 80, 900);
    }

    @Test
    void treatsNegligibleLoadAsZero() {
        assertThat(stats(MS).load(3)).isZero();
        assertThat(stats(MS).bytes(3)).as("size is still reported").isEqualTo(80);
    }

    /**
     * A failed, drained node stays in the metadata group until it is removed, and its home group's shards must
     * migrate first.
     */
    @Test
    void unreachableNodeWithoutDataReplicasDoesNotBlockMigration() {
        ShardTable initialTable = InitialShardTable.of(SHARDS, 1, List.of(1, 2));
        List<ShardGroup> groups = List.of(
                new ShardGroup(0, ShardGroup.NO_LEADER, List.of(1, 2, 3)),
                new ShardGroup(1, ShardGroup.NO_LEADER, List.of(1, 2)));
        PeerHealthMonitor peers = new PeerHealthMonitor(() -> Set.of(3), 100_000_000L, 0);
        for (int step = 1; step <= 30; step++) {
            peers.doWork(step * TimeUnit.MILLISECONDS.toNanos(100));
        }
        assertThat(peers.suspected()).containsExactly(3);
        ClusterMonitor monitor = new ClusterMonitor(
                new ShardRouter(initialTable.withGroups(groups)),
                peers,
                List::of,
                new ClusterLoads(-1, SHARDS, () -> -1, () -> LoadSampler.emptyLoads(SHARDS)),
                TestMigrations.unlimitedMeter(),
                new RebalanceSettings(PlannerLimits.DEFAULT, false),
                0);
        assertThat(monitor.underReplicated())
                .as("groups that block rebalancing")
                .isZero();
    }
}
