package io.grape.benchmarks.cli;

import io.grape.benchmarks.groups.GroupsBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench groups}: what many groups cost. */
@Command(
        name = "groups",
        mixinStandardHelpOptions = true,
        description = "Throughput, latency, forces and idle cost with the points in few and in many groups.")
final class GroupsCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(
            names = "--groups",
            split = ",",
            defaultValue = "1,64,1024",
            paramLabel = "N",
            description = "That hold points (default: ${DEFAULT-VALUE}).")
    private List<Integer> groups;

    @Option(
            names = "--points",
            defaultValue = "20000",
            description = "That are written in turn (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(names = "--seconds", defaultValue = "20", description = "Of the closed loop (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(names = "--rate", defaultValue = "1000", description = "Writes a second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--rate-seconds",
            defaultValue = "300",
            description = "At that rate (default: ${DEFAULT-VALUE}, in which every group takes a checkpoint).")
    private double rateSeconds;

    @Option(
            names = "--idle-seconds",
            defaultValue = "30",
            description = "Over which idle nodes are watched (default: ${DEFAULT-VALUE}).")
    private double idleSeconds;

    @Option(
            names = "--rest-seconds",
            defaultValue = "20",
            description = "For which they are left alone before that (default: ${DEFAULT-VALUE}).")
    private double restSeconds;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/groups",
            description = "On the disk to measure (default: ${DEFAULT-VALUE}); what is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        GroupsBenchmark.Settings settings = bench.isQuick()
                ? new GroupsBenchmark.Settings(List.of(1, 64), points, 3, 300, 3, 5, 8)
                : new GroupsBenchmark.Settings(groups, points, seconds, rate, rateSeconds, idleSeconds, restSeconds);
        bench.finish(GroupsBenchmark.run(directory, settings), "groups");
        return 0;
    }
}
