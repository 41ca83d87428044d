package io.grape.benchmarks.cli;

import io.grape.benchmarks.memory.LonghaulBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench memory}: allocation, collections and memory over minutes or hours. */
@Command(
        name = "memory",
        mixinStandardHelpOptions = true,
        description = "What nodes allocate, collect and hold while they do the same all the time, and when idle.")
final class LonghaulCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(names = "--minutes", defaultValue = "10", description = "That are measured (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(names = "--warm-up", defaultValue = "3", description = "Minutes before (default: ${DEFAULT-VALUE}).")
    private double warmUpMinutes;

    @Option(names = "--writes", defaultValue = "200", description = "A second (default: ${DEFAULT-VALUE}).")
    private int writes;

    @Option(names = "--searches", defaultValue = "50", description = "A second (default: ${DEFAULT-VALUE}).")
    private int searches;

    @Option(
            names = "--points",
            defaultValue = "20000",
            description = "That are written over and over (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(
            names = "--profile",
            description =
                    "Lets the JVMs record what allocates, to node-PID.jfr in the directory; that allocates itself.")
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
            description = "On the disk to measure (default: ${DEFAULT-VALUE}); data that is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        LonghaulBenchmark.Settings settings = bench.isQuick()
                ? new LonghaulBenchmark.Settings(0.3, 0.1, 50, 10, 500, 5, profile)
                : new LonghaulBenchmark.Settings(
                        minutes, warmUpMinutes, writes, searches, points, idleSeconds, profile);
        bench.finish(LonghaulBenchmark.run(directory, settings, bench.writer()), "memory");
        return 0;
    }
}
