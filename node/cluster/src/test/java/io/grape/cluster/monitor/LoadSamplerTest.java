package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.shards.load.ShardCounters;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.migration.ContentDigest;
import io.grape.store.digest.RowCounts;
import io.grape.store.digest.ShardContents;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the conversion of shard counters into rates and the apportioning of CPU time. */
class LoadSamplerTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final ShardCounters counters = new ShardCounters(4);
    private final ShardContents contents = new ShardContents(
            7, Map.of(0, new ContentDigest(30, 1, 1), 1, new ContentDigest(10, 2, 2)), Map.of(0, 300L, 1, 100L));
    private final RowCounts rowCounts = new RowCounts();

    @Test
    void searchUnderAKeyLoadsOnlyItsShard() {
        GroupLoads loads = new GroupLoads(1, 4, counters, () -> contents, () -> rowCounts, () -> 0, 0);
        counters.recordKeyedSearch(1);
        loads.collectCounters();
        loads.sample(1000, 10, SECOND_NS);
        assertThat(load(loads, 0).shortTerm().cpuNs()).isZero();
        assertThat(load(loads, 1).shortTerm().cpuNs()).isEqualTo(10 * 1000);
    }

    @Test
    void convertsCountersToRatesAndCpuShares() {
        GroupLoads loads = new GroupLoads(1, 4, counters, () -> contents, () -> rowCounts, () -> 0, 0);
        counters.recordWrite(1, 100);
        counters.recordWrite(1, 100);
        counters.recordRead(0);
        counters.recordSearches(2);
        loads.collectCounters();
        assertThat(loads.writeWork()).isEqualTo(202);
        // Two searches of forty rows, and one read.
        assertThat(loads.readWork()).isEqualTo(81);
        loads.sample(1000, 10, 2 * SECOND_NS);
        assertThat(load(loads, 0).shortTerm().reads()).isEqualTo(1.5);
        assertThat(load(loads, 1).shortTerm().reads()).isEqualTo(1);
        assertThat(load(loads, 1).shortTerm().writes()).isEqualTo(1);
        assertThat(load(loads, 1).shortTerm().bytes()).isEqualTo(100);
        assertThat(load(loads, 0).shortTerm().cpuNs()).isEqualTo(61 * 1000 / 2.0);
        assertThat(load(loads, 1).longTerm().cpuNs()).isEqualTo((20 * 1000 + 202 * 10) / 2.0);
        loads.collectCounters();
        assertThat(loads.readWork() + loads.writeWork()).isZero();
    }

    @Test
    void chargesCpuTimeOnlyToActiveShards() {
        GroupLoads loads = new GroupLoads(1, 4, counters, () -> contents, () -> rowCounts, () -> 0, 0);
        Thread currentThread = Thread.currentThread();
        LoadSampler sampler = new LoadSampler(
                () -> List.of(loads), 4, role -> role.equals("query") ? List.of(currentThread) : List.of());
        sampler.sample(SECOND_NS);
        assertThat(cpuNs(sampler, 0) + cpuNs(sampler, 1) + cpuNs(sampler, 2)).isZero();
        assertThat(sampler.loads()[1].rows()).isEqualTo(10);
        assertThat(sampler.loads()[1].storedBytes()).isEqualTo(100);
        counters.recordRead(3);
        counters.recordWrite(2, 8);
        long sink = 0;
        for (int i = 0; i < 5_000_000; i++) {
            sink += Integer.toString(i).hashCode();
        }
        sampler.sample(2 * SECOND_NS);
        assertThat(cpuNs(sampler, 3))
                .as("CPU time after busy loop (result %d)", sink)
                .isPositive();
        assertThat(cpuNs(sampler, 2)).isCloseTo(0, within(1e-9));
        assertThat(sampler.loads()[2].shortTerm().writes()).isPositive();
        assertThat(sampler.loads()[2].groupId()).isEqualTo(1);
    }

    @Test
    void usesLatestRowCounts() {
        GroupLoads loads = new GroupLoads(1, 4, counters, () -> contents, () -> rowCounts, () -> 0, 0);
        loads.collectCounters();
        assertThat(load(loads, 1).rows())
                .as("row count from the last consistency check")
                .isEqualTo(10);
        rowCounts.reset(1);
        Map.of(0, 29, 1, 12, 3, 1).forEach(rowCounts::addLive);
        Map.of(0, 4, 2, 3).forEach(rowCounts::addDeleted);
        counters.recordSearches(1);
        loads.collectCounters();
        assertThat(loads.readWork()).as("a search of 42 rows").isEqualTo(42);
        assertThat(load(loads, 1).rows()).isEqualTo(12);
        assertThat(load(loads, 0).deletedRows()).isEqualTo(4);
        assertThat(load(loads, 2).isEmpty())
                .as("deleted rows still occupy space")
                .isFalse();
    }

    private static ShardLoad load(GroupLoads loads, int shard) {
        ShardLoad[] all = LoadSampler.emptyLoads(4);
        loads.addTo(all);
        return all[shard];
    }

    private static double cpuNs(LoadSampler sampler, int shard) {
        return sampler.loads()[shard].longTerm().cpuNs();
    }

    @Test
    void sizeIsKnownBeforeFirstConsistencyCheck() {
        rowCounts.reset(1);
        Map.of(0, 30, 1, 10).forEach(rowCounts::addLive);
        GroupLoads loads = new GroupLoads(1, 4, counters, () -> ShardContents.NONE, () -> rowCounts, () -> 4000, 0);
        loads.collectCounters();
        ShardLoad[] totals = LoadSampler.emptyLoads(4);
        loads.addTo(totals);
        assertThat(totals).extracting(ShardLoad::storedBytes).containsExactly(3000L, 1000L, 0L, 0L);
    }
}
