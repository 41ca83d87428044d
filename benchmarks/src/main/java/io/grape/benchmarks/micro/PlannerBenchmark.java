package io.grape.benchmarks.micro;

import io.grape.shards.planner.Plan;
import io.grape.shards.planner.PlanRequest;
import io.grape.shards.planner.Planner;
import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.RingPlacement;
import io.grape.shards.table.Topology;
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

/** Measures planning for a joining node, initial shard placement and hash ring construction. */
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

    private Topology topology;
    private PlanRequest join;

    @Setup
    public void setUp() {
        topology = topology(nodes);
        Placement placement = RingPlacement.place(topology, shards, REPLICATION_FACTOR);
        join = PlanRequest.of(topology(nodes + 1), placement);
    }

    @Benchmark
    public Plan planJoin() {
        return Planner.plan(join);
    }

    @Benchmark
    public Placement initialPlacement() {
        return RingPlacement.place(topology, shards, REPLICATION_FACTOR);
    }

    @Benchmark
    public Topology buildRing() {
        return topology(nodes);
    }

    private static Topology topology(int nodes) {
        return Topology.of(IntStream.range(0, nodes).mapToObj(NodeSpec::of).toList());
    }
}
