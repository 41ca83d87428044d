package io.grape.benchmarks.cli;

import io.grape.benchmarks.balance.BalanceBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench balance}: measures how evenly load is distributed across nodes. */
@Command(
        name = "balance",
        mixinStandardHelpOptions = true,
        description = "Compares requests, journal bytes and CPU time across nodes under write and search load.")
final class BalanceCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(
            names = "--nodes",
            defaultValue = "5",
            description = "Number of nodes, from 3 to 9 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--seconds",
            defaultValue = "60",
            description = "Duration of each workload (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench",
            description = "Directory for temporary data, on the disk under test (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--nodes", "--seconds");
        Path runDirectory = directory.resolve("balance");
        bench.publishReport(
                bench.isQuick()
                        ? BalanceBenchmark.run(runDirectory, 3, 0.5)
                        : BalanceBenchmark.run(runDirectory, nodes, seconds),
                "balance");
        return 0;
    }
}
