package io.grape.benchmarks.cli;

import io.grape.benchmarks.memory.MemoryBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench memory}: measures allocation, garbage collection and memory use over a long run. */
@Command(
        name = "memory",
        mixinStandardHelpOptions = true,
        description = "Measures allocation, garbage collection and memory use under steady load and when idle.")
final class MemoryCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(names = "--minutes", defaultValue = "10", description = "Measurement duration (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(
            names = "--warm-up",
            defaultValue = "3",
            description = "Warm-up time in minutes (default: ${DEFAULT-VALUE}).")
    private double warmUpMinutes;

    @Option(names = "--writes", defaultValue = "200", description = "Writes per second (default: ${DEFAULT-VALUE}).")
    private int writesPerSecond;

    @Option(names = "--searches", defaultValue = "50", description = "Searches per second (default: ${DEFAULT-VALUE}).")
    private int searchesPerSecond;

    @Option(
            names = "--points",
            defaultValue = "20000",
            description = "Number of points, which are overwritten repeatedly (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(
            names = "--profile",
            description = "Record an allocation profile to node-PID.jfr in --dir. Profiling adds some allocation.")
    private boolean profile;

    @Option(
            names = "--idle-seconds",
            defaultValue = "30",
            description = "Over which idle nodes are watched (default: ${DEFAULT-VALUE}).")
    private double idleSeconds;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/memory",
            description = "Directory for temporary data, on the disk under test (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--minutes", "--warm-up", "--writes", "--searches", "--points", "--idle-seconds");
        MemoryBenchmark.Settings settings = bench.isQuick()
                ? new MemoryBenchmark.Settings(0.3, 0.1, 50, 10, 500, 5, profile)
                : new MemoryBenchmark.Settings(
                        minutes, warmUpMinutes, writesPerSecond, searchesPerSecond, points, idleSeconds, profile);
        bench.publishReport(MemoryBenchmark.run(directory, settings, bench.writer()), "memory");
        return 0;
    }
}
