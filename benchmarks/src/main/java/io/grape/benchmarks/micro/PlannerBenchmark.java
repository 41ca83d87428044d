package io.grape.benchmarks.micro;

import io.grape.shards.ShardTable;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.rebalance.ShardRebalancePlan;
import io.grape.shards.replicas.ReplicaPlanner;
import io.grape.shards.replicas.ReplicaTable;
import io.grape.shards.table.InitialShardTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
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

/** Measures the calls that a node makes at bootstrap, and that the metadata leader makes when a node joins. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class PlannerBenchmark {
    private static final int REPLICATION_FACTOR = 3;

    @Param({"3", "100"})
    public int nodes;

    @Param({"1024"})
    public int shards;

    private ShardTable table;
    private List<Integer> idsAfterJoin;
    private ReplicaPlanner replicaPlanner;

    @Setup
    public void setUp() {
        table = initialTable();
        idsAfterJoin = IntStream.rangeClosed(1, nodes + 1).boxed().toList();
        ReplicaTable replicas = new ReplicaTable(table);
        for (int groupId = 1; groupId <= nodes; groupId++) {
            List<Integer> voters = IntStream.range(groupId, groupId + REPLICATION_FACTOR)
                    .mapToObj(i -> 1 + i % nodes)
                    .toList();
            replicas.reportMembers(groupId, 1, voters, List.of(), List.of());
            replicas.assign(groupId, 1, voters, false);
        }
        replicaPlanner =
                new ReplicaPlanner(replicas.groups(), idsAfterJoin, List.of(), REPLICATION_FACTOR, List.of(), Map.of());
    }

    @Benchmark
    public ShardTable initialTable() {
        return InitialShardTable.of(shards, nodes, List.of(1, 2, 3));
    }

    @Benchmark
    public ShardRebalancePlan planShards() {
        return ShardRebalancePlan.of(table, idsAfterJoin, List.of(), UnitStats.unknown(shards), PlannerLimits.DEFAULT);
    }

    @Benchmark
    public List<ReplicaPlanner.Assignment> planReplicas() {
        return replicaPlanner.nextAssignments();
    }
}
