package io.grape.benchmarks.cli;

import io.grape.benchmarks.searchunderingest.SearchUnderIngestBenchmark;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.data.VectorSets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench search-under-ingest}: measures the effect of ingestion on search latency. */
@Command(
        name = "search-under-ingest",
        mixinStandardHelpOptions = true,
        description = "Measures search latency during ingestion and indexing, in one process without replication.")
@SuppressWarnings("NullAway.Init") // injected by picocli
final class SearchUnderIngestCommand implements Callable<Integer> {
    @ParentCommand
    private BenchCommand bench;

    @Option(
            names = "--set",
            defaultValue = "glove-100",
            description = "Dataset: glove-100, minilm-384 or mnist-784 (default: ${DEFAULT-VALUE}).")
    private String datasetName;

    @Option(
            names = "--rate",
            defaultValue = "20000",
            description = "Points ingested per second (default: ${DEFAULT-VALUE}).")
    private int pointsPerSecond;

    @Option(
            names = "--searches",
            defaultValue = "1000",
            description = "Searches per second (default: ${DEFAULT-VALUE}).")
    private int searchesPerSecond;

    @Option(
            names = "--ef",
            defaultValue = "64",
            description = "Candidate list size for each search (default: ${DEFAULT-VALUE}).")
    private int ef;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            description = "Duration of each phase (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--rounds",
            defaultValue = "6",
            description = "Number of rounds to aggregate, about one minute each (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            defaultValue = "target/bench/vectors",
            description = "Directory for prepared datasets (default: ${DEFAULT-VALUE}).")
    private Path workDirectory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--set", "--rate", "--searches", "--seconds", "--rounds");
        Path home = Path.of(System.getProperty("grape.home", "."));
        VectorSet dataset = VectorSets.prepare(
                bench.isQuick() ? "random-32" : datasetName,
                home.resolve("data/full"),
                workDirectory,
                bench.isQuick() ? 30_000 : Integer.MAX_VALUE);
        SearchUnderIngestBenchmark.Settings settings = bench.isQuick()
                ? new SearchUnderIngestBenchmark.Settings(5_000, 500, ef, 2, 1)
                : new SearchUnderIngestBenchmark.Settings(pointsPerSecond, searchesPerSecond, ef, seconds, rounds);
        bench.publishReport(
                SearchUnderIngestBenchmark.run(
                        dataset, workDirectory.resolve("search-under-ingest"), settings, bench.writer()),
                "search-under-ingest");
        return 0;
    }
}
