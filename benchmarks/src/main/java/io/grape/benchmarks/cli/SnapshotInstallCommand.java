package io.grape.benchmarks.cli;

import io.grape.benchmarks.snapshotinstall.SnapshotInstallBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench snapshot-install}: measures the effect of a snapshot transfer on write latency. */
@Command(
        name = "snapshot-install",
        mixinStandardHelpOptions = true,
        description = "Measures write latency and transfer rate while a follower installs a snapshot.")
final class SnapshotInstallCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(
            names = "--size-mib",
            defaultValue = "128",
            description = "Amount of data that the follower misses (default: ${DEFAULT-VALUE}).")
    private int sizeMib;

    @Option(
            names = "--payload-bytes",
            defaultValue = "0",
            description = "Payload size of each 100-dimensional point (default: ${DEFAULT-VALUE}).")
    private int payloadBytes;

    @Option(names = "--restart", description = "Restart the follower instead of pausing it.")
    private boolean restart;

    @Option(names = "--rate", defaultValue = "500", description = "Writes per second (default: ${DEFAULT-VALUE}).")
    private int writesPerSecond;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Duration of the measurements before and after the transfer (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--send-mib-per-s",
            defaultValue = "64",
            description = "Rate limit for sending snapshots (default: ${DEFAULT-VALUE}).")
    private int sendMibPerSecond;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/snapshot-install",
            description = "Directory for temporary data, on the disk under test (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--size-mib", "--rate", "--seconds");
        SnapshotInstallBenchmark.Settings settings = bench.isQuick()
                ? new SnapshotInstallBenchmark.Settings(16, payloadBytes, restart, 100, 4, sendMibPerSecond)
                : new SnapshotInstallBenchmark.Settings(
                        sizeMib, payloadBytes, restart, writesPerSecond, seconds, sendMibPerSecond);
        bench.publishReport(SnapshotInstallBenchmark.run(directory, settings), "snapshot-install");
        return 0;
    }
}
