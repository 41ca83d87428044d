package io.grape.benchmarks.cli;

import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.scaleout.ScaleOutBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench scale-out}: scales a cluster from three nodes to five and back under load. */
@Command(
        name = "scale-out",
        mixinStandardHelpOptions = true,
        description = "Scales from three nodes to five and back, killing a node during each change."
                + " Measures client latency in each phase and the data transfer rate.")
final class ScaleOutCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(
            names = "--points",
            defaultValue = "60000",
            description = "Number of points to preload (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(
            names = "--searches",
            defaultValue = "100",
            description = "Searches per second (default: ${DEFAULT-VALUE}).")
    private int searchesPerSecond;

    @Option(names = "--writes", defaultValue = "100", description = "Writes per second (default: ${DEFAULT-VALUE}).")
    private int writesPerSecond;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Duration of each steady-state phase (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(names = "--shards", defaultValue = "1024", description = "Number of shards (default: ${DEFAULT-VALUE}).")
    private int shards;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/scale-out",
            description = "Directory for temporary data, on the disk under test (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--points", "--shards", "--searches", "--writes", "--seconds");
        ScaleOutBenchmark.Settings settings = bench.isQuick()
                ? new ScaleOutBenchmark.Settings(2_000, 64, 50, 50, 4)
                : new ScaleOutBenchmark.Settings(points, shards, searchesPerSecond, writesPerSecond, seconds);
        List<Report> reports = ScaleOutBenchmark.run(directory, settings, bench.writer());
        bench.publishReport(reports.get(0), "scale-out");
        bench.publishReport(reports.get(1), "scale-out-moved");
        return 0;
    }
}
