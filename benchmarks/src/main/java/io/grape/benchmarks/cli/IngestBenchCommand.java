package io.grape.benchmarks.cli;

import io.grape.benchmarks.ingest.IngestBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench ingest}: measures file import throughput with one node and with three. */
@Command(
        name = "ingest",
        mixinStandardHelpOptions = true,
        description = "Measures the import rate of a file into one node and into three.",
        footerHeading = "%nExamples:%n",
        footer = {"  grape bench ingest --quick", "  grape bench ingest --points 330000 --rounds 3"})
final class IngestBenchCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(
            names = "--points",
            defaultValue = "330000",
            description = "Number of points in the file (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(names = "--dimension", defaultValue = "100", description = "Vector dimension (default: ${DEFAULT-VALUE}).")
    private int dimension;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Number of rounds per system under test (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--in-flight",
            defaultValue = "16",
            description = "Maximum number of unacknowledged writes (default: ${DEFAULT-VALUE}).")
    private int inFlight;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/ingest",
            description = "Directory for temporary data, on the disk under test (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--points", "--rounds");
        IngestBenchmark.Settings settings = bench.isQuick()
                ? new IngestBenchmark.Settings(20_000, dimension, 1, inFlight)
                : new IngestBenchmark.Settings(points, dimension, rounds, inFlight);
        bench.publishReport(IngestBenchmark.run(directory, settings, bench.writer()), "ingest");
        return 0;
    }
}
