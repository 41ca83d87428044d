package io.grape.benchmarks.cli;

import io.grape.benchmarks.searchunderingest.ArrivalBenchmark;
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
final class ArrivalsCommand implements Callable<Integer> {
    @ParentCommand
    private BenchCommand bench;

    @Option(
            names = "--set",
            defaultValue = "glove-100",
            description = "Dataset: glove-100, minilm-384 or mnist-784 (default: ${DEFAULT-VALUE}).")
    private String set;

    @Option(names = "--rate", defaultValue = "20000", description = "Points ingested per second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(names = "--searches", defaultValue = "1000", description = "Searches per second (default: ${DEFAULT-VALUE}).")
    private int searches;

    @Option(names = "--ef", defaultValue = "64", description = "Candidate list size for each search (default: ${DEFAULT-VALUE}).")
    private int beam;

    @Option(names = "--seconds", defaultValue = "10", description = "Duration of each phase (default: ${DEFAULT-VALUE}).")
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
    private Path work;

    @Override
    public Integer call() throws IOException {
        Path home = Path.of(System.getProperty("grape.home", "."));
        VectorSet prepared = VectorSets.prepare(
                bench.isQuick() ? "random-32" : set,
                home.resolve("data/full"),
                work,
                bench.isQuick() ? 30_000 : Integer.MAX_VALUE);
        ArrivalBenchmark.Settings settings = bench.isQuick()
                ? new ArrivalBenchmark.Settings(5_000, 500, beam, 2, 1)
                : new ArrivalBenchmark.Settings(rate, searches, beam, seconds, rounds);
        bench.finish(ArrivalBenchmark.run(prepared, work.resolve("search-under-ingest"), settings, bench.writer()), "search-under-ingest");
        return 0;
    }
}
