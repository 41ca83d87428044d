package io.grape.benchmarks.cli;

import io.grape.benchmarks.ingest.IngestBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench ingest}: a file into one node and into three. */
@Command(
        name = "ingest",
        mixinStandardHelpOptions = true,
        description =
                "Measures the import rate of a file into one node and into three.",
        footerHeading = "%nExamples:%n",
        footer = {"  grape bench ingest --quick", "  grape bench ingest --points 330000 --rounds 3"})
final class IngestBenchCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(names = "--points", defaultValue = "330000", description = "In the file (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(names = "--dimension", defaultValue = "100", description = "Of a point (default: ${DEFAULT-VALUE}).")
    private int dimension;

    @Option(names = "--rounds", defaultValue = "3", description = "Of each contender (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--in-flight",
            defaultValue = "16",
            description = "Writes without an answer (default: ${DEFAULT-VALUE}).")
    private int inFlight;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/ingest",
            description = "On the disk to measure (default: ${DEFAULT-VALUE}); what is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        IngestBenchmark.Settings settings = bench.isQuick()
                ? new IngestBenchmark.Settings(20_000, dimension, 1, inFlight)
                : new IngestBenchmark.Settings(points, dimension, rounds, inFlight);
        bench.finish(IngestBenchmark.run(directory, settings, bench.writer()), "ingest");
        return 0;
    }
}
