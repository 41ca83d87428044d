package io.grape.benchmarks.cli;

import io.grape.benchmarks.soak.SoakBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench soak}: checks for resource leaks under sustained mixed load. */
@Command(
        name = "soak",
        mixinStandardHelpOptions = true,
        description = {
            "Runs mixed load on three nodes and checks for leaks of memory, threads, files and sessions.",
            "Exits with code 1 if resource growth exceeds the printed threshold or an unexpected error occurs."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  grape bench soak --minutes 2", "  grape bench soak --minutes 20 --svg charts"})
final class SoakCommand implements Callable<Integer> {
    private static final int QUICK_SAMPLES = 8;
    private static final int MAX_SAMPLES = 40;
    private static final int SAMPLES_PER_MINUTE = 8;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(names = "--minutes", defaultValue = "20", description = "Duration of the load (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(
            names = "--points",
            defaultValue = "20000",
            description = "Number of points, which are overwritten repeatedly (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(
            names = "--rate",
            defaultValue = "100",
            description = "Operations per second, for writes and reads separately (default: ${DEFAULT-VALUE}).")
    private int operationsPerSecond;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/soak",
            description = "Directory for temporary data and logs (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--minutes", "--points");
        SoakBenchmark.Settings settings = bench.isQuick()
                ? new SoakBenchmark.Settings(0.5, QUICK_SAMPLES, 2_000, operationsPerSecond)
                : new SoakBenchmark.Settings(
                        minutes,
                        Math.clamp(Math.round(minutes * SAMPLES_PER_MINUTE), QUICK_SAMPLES, MAX_SAMPLES),
                        points,
                        operationsPerSecond);
        SoakBenchmark.Result result = SoakBenchmark.run(directory, settings, bench.writer());
        bench.publishReport(result.report(), "soak");
        bench.writer()
                .println(
                        result.isStable()
                                ? "Resource usage is stable"
                                : "RESOURCE GROWTH: see the rows where 'flat' is 0");
        bench.writer().println(result.hasErrors() ? "UNEXPECTED ERRORS occurred" : "No unexpected errors");
        return result.isStable() && !result.hasErrors() ? 0 : 1;
    }
}
