package io.grape.benchmarks.cli;

import io.grape.benchmarks.failover.CatchUpBenchmark;
import io.grape.benchmarks.failover.FailoverBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench failover}: measures leader failover and follower catch-up times. */
@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        description = "Measures election time and write downtime after a leader failure, and follower catch-up time.")
final class FailoverCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(
            names = "--times",
            defaultValue = "30",
            description = "Repetitions of each leader fault: kill, isolate and pause (default: ${DEFAULT-VALUE}).")
    private int repetitions;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Number of data groups for the failover test (default: one per node). "
                    + "With 32 or more, idle groups hibernate.")
    private int groups;

    @Option(
            names = "--idle-seconds",
            defaultValue = "0",
            description = "Time without writes before each leader fault (default: ${DEFAULT-VALUE}).")
    private double idleSeconds;

    @Option(
            names = "--entries",
            defaultValue = "100000",
            description = "Number of entries written while a node is down (default: ${DEFAULT-VALUE}).")
    private int entries;

    @Option(
            names = "--partitions",
            defaultValue = "10",
            description = "Number of two-second network partitions (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/failover",
            description = "Directory for temporary data, on the disk under test (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--times", "--entries", "--partitions");
        boolean quick = bench.isQuick();
        FailoverBenchmark.Settings failoverSettings =
                new FailoverBenchmark.Settings(quick ? 2 : repetitions, groups, idleSeconds);
        bench.publishReport(
                FailoverBenchmark.run(directory.resolve("leaders"), failoverSettings, bench.writer()), "failover");
        CatchUpBenchmark.Settings catchUpSettings =
                quick ? new CatchUpBenchmark.Settings(2_000, 1) : new CatchUpBenchmark.Settings(entries, partitions);
        bench.publishReport(
                CatchUpBenchmark.run(directory.resolve("catch-up"), catchUpSettings, bench.writer()), "catch-up");
        return 0;
    }
}
