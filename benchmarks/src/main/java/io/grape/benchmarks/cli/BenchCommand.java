package io.grape.benchmarks.cli;

import io.grape.benchmarks.balance.BalanceBenchmark;
import io.grape.benchmarks.balance.LayoutBenchmark;
import io.grape.benchmarks.balance.SearchCostBenchmark;
import io.grape.benchmarks.capacity.CapacityBenchmark;
import io.grape.benchmarks.failover.FailoverBenchmark;
import io.grape.benchmarks.growth.GrowthBenchmark;
import io.grape.benchmarks.harness.CommonOptions;
import io.grape.benchmarks.queries.QueriesBenchmark;
import io.grape.benchmarks.replicas.ReplicasBenchmark;
import io.grape.benchmarks.replication.ReplicationBenchmark;
import io.grape.benchmarks.scaleout.ScaleOutBenchmark;
import io.grape.benchmarks.soak.SoakBenchmark;
import io.grape.benchmarks.stores.StoresBenchmark;
import io.grape.benchmarks.streaming.StreamingBenchmark;
import io.grape.benchmarks.system.SystemBenchmark;
import io.grape.benchmarks.text.Bm25Benchmark;
import io.grape.benchmarks.vectors.VectorsBenchmark;
import io.grape.benchmarks.visibility.VisibilityBenchmark;
import picocli.CommandLine.Command;

/** {@code grape bench}: the parent of all benchmark commands. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        subcommands = {
            AllCommand.class,
            BalanceBenchmark.class,
            SearchCostBenchmark.class,
            Bm25Benchmark.class,
            CapacityBenchmark.class,
            CompareCommand.class,
            FailoverBenchmark.class,
            GrowthBenchmark.class,
            MicroCommand.class,
            QueriesBenchmark.class,
            ReplicasBenchmark.class,
            LayoutBenchmark.class,
            ReplicationBenchmark.class,
            ScaleOutBenchmark.class,
            SoakBenchmark.class,
            StoresBenchmark.class,
            StreamingBenchmark.class,
            SystemBenchmark.class,
            VectorsBenchmark.class,
            VisibilityBenchmark.class
        },
        description = "Benchmarks Grape against other systems and writes tables, JSON results and charts.",
        footerHeading = "%nExamples:%n",
        footer = {"  grape bench all --quick", "  grape bench vectors --svg charts"})
final class BenchCommand extends CommonOptions {}
