package io.grape.benchmarks.micro;

import io.grape.shards.ShardHash;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures routing from a point id to its owning group. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class RouterBenchmark {
    private static final int GROUPS = 5;
    private static final int COLLECTION = 3;

    @Param({"1024", "16384"})
    public int shards;

    private ShardRouter router;
    private long id;

    @Setup
    public void setUp() {
        router = new ShardRouter(InitialShardTable.of(shards, GROUPS, List.of(1, 2, 3)));
    }

    /** Measures hash throughput. */
    @Benchmark
    public long hash() {
        return ShardHash.hash(COLLECTION, 0, id++);
    }

    /** Measures XXH64 latency by making each hash depend on the previous one. */
    @Benchmark
    public long hashDependent() {
        id = ShardHash.hash(COLLECTION, 0, id);
        return id;
    }

    /** Measures the throughput of independent lookups, as when a client routes a batch. */
    @Benchmark
    public int groupOf() {
        ShardTable table = router.table();
        return table.groupOf(table.shardOf(COLLECTION, 0, id++));
    }

    /** Measures lookup latency by making each lookup depend on the previous one. */
    @Benchmark
    public long groupOfDependent() {
        ShardTable table = router.table();
        id += table.groupOf(table.shardOf(COLLECTION, 0, id)) + 1;
        return id;
    }

    /** Measures all lookups needed to route a write: shard, shard epoch, group and leader. */
    @Benchmark
    public long shardEpochGroupAndLeader() {
        ShardTable table = router.table();
        int shard = table.shardOf(COLLECTION, 0, id++);
        int groupId = table.groupOf(shard);
        return table.shardEpoch(shard) + table.leaderOf(groupId);
    }
}
