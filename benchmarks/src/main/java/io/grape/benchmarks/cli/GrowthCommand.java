package io.grape.benchmarks.cli;

import io.grape.benchmarks.scaleout.GrowthBenchmark;
import io.grape.benchmarks.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench scale-out}: three nodes become five and three again while they are used. */
@Command(
        name = "scale-out",
        mixinStandardHelpOptions = true,
        description =
                "Three node processes become five and three again, and one is killed in the middle of either: what"
                        + " users see before, meanwhile and after, and how fast data moves.")
final class GrowthCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(names = "--points", defaultValue = "60000", description = "There before (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(names = "--searches", defaultValue = "100", description = "A second (default: ${DEFAULT-VALUE}).")
    private int searches;

    @Option(names = "--writes", defaultValue = "100", description = "A second (default: ${DEFAULT-VALUE}).")
    private int writes;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Of each phase in which nothing changes (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(names = "--shards", defaultValue = "1024", description = "Of the cluster (default: ${DEFAULT-VALUE}).")
    private int shards;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/scale-out",
            description = "On the disk to measure (default: ${DEFAULT-VALUE}); what is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        GrowthBenchmark.Settings settings = bench.isQuick()
                ? new GrowthBenchmark.Settings(2_000, 64, 50, 50, 4)
                : new GrowthBenchmark.Settings(points, shards, searches, writes, seconds);
        List<Report> reports = GrowthBenchmark.run(directory, settings, bench.writer());
        bench.finish(reports.get(0), "scale-out");
        bench.finish(reports.get(1), "scale-out-moved");
        return 0;
    }
}
