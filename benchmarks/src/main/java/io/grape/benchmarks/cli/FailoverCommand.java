package io.grape.benchmarks.cli;

import io.grape.benchmarks.failover.CatchUpBenchmark;
import io.grape.benchmarks.failover.FailoverBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench failover}: how soon a cluster is itself again. */
@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        description = "How soon others lead and clients write after a leader is lost, and a node has what it missed.")
final class FailoverCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(
            names = "--times",
            defaultValue = "30",
            description = "Leaders killed, cut off and paused, each (default: ${DEFAULT-VALUE}).")
    private int times;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Of the cluster that loses leaders (default: one for each node). From 32 on, idle ones rest.")
    private int groups;

    @Option(
            names = "--idle-seconds",
            defaultValue = "0",
            description = "For which nothing is written before a leader is lost (default: ${DEFAULT-VALUE}).")
    private double idleSeconds;

    @Option(
            names = "--entries",
            defaultValue = "100000",
            description = "That a node misses (default: ${DEFAULT-VALUE}).")
    private int entries;

    @Option(names = "--partitions", defaultValue = "10", description = "Of two seconds (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/failover",
            description = "On the disk to measure (default: ${DEFAULT-VALUE}); what is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        boolean quick = bench.isQuick();
        FailoverBenchmark.Settings losses = new FailoverBenchmark.Settings(quick ? 2 : times, groups, idleSeconds);
        bench.finish(FailoverBenchmark.run(directory.resolve("leaders"), losses, bench.writer()), "failover");
        CatchUpBenchmark.Settings settings =
                quick ? new CatchUpBenchmark.Settings(2_000, 1) : new CatchUpBenchmark.Settings(entries, partitions);
        bench.finish(CatchUpBenchmark.run(directory.resolve("catch-up"), settings, bench.writer()), "catch-up");
        return 0;
    }
}
