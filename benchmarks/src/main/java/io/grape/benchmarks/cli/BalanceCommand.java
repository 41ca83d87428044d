package io.grape.benchmarks.cli;

import io.grape.benchmarks.balance.BalanceBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench balance}: whether nodes work alike. */
@Command(
        name = "balance",
        mixinStandardHelpOptions = true,
        description =
                "Requests, journal bytes and processor time of each node under writes and searches, and how far they are apart.")
final class BalanceCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(names = "--nodes", defaultValue = "5", description = "3 to 9 processes (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(names = "--seconds", defaultValue = "60", description = "Of each load (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench",
            description = "On the disk to measure (default: ${DEFAULT-VALUE}); what is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        Path home = directory.resolve("balance");
        bench.finish(
                bench.isQuick() ? BalanceBenchmark.run(home, 3, 0.5) : BalanceBenchmark.run(home, nodes, seconds),
                "balance");
        return 0;
    }
}
