package io.grape.benchmarks.cli;

import io.grape.benchmarks.harness.BenchmarkCommand;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.searchunderingest.SearchUnderIngestBenchmark;
import io.grape.benchmarks.vectors.data.VectorSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code grape bench search-under-ingest}: measures the effect of ingestion on search latency. */
@Command(
        name = "search-under-ingest",
        description = "Measures search latency during ingestion and indexing, in one process without replication.")
final class SearchUnderIngestCommand extends BenchmarkCommand {
    private static final int QUICK_ROWS = 12_000;

    @Option(names = "--set", description = Datasets.NAMES)
    private String datasetName = "glove-100";

    @Option(names = "--rate", description = "Points ingested per second.")
    private int pointsPerSecond = 20_000;

    @Option(names = "--searches", description = "Searches per second.")
    private int searchesPerSecond = 1_000;

    @Option(names = "--ef", description = "Candidate list size for each search.")
    private int ef = 64;

    @Option(names = "--seconds", description = "Duration of each phase.")
    private double seconds = 10;

    @Option(names = "--rounds", description = "Number of rounds to aggregate, about one minute each.")
    private int rounds = 6;

    @Mixin
    private Datasets datasets;

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--set", "random-16", "--rate", 2_000, "--searches", 200, "--seconds", 0.5, "--rounds", 1);
    }

    @Override
    protected void run() throws IOException {
        VectorSet set = datasets.prepare(datasetName, common.isQuick() ? QUICK_ROWS : Integer.MAX_VALUE);
        var settings = new SearchUnderIngestBenchmark.Settings(pointsPerSecond, searchesPerSecond, ef, seconds, rounds);
        Path directory = datasets.workDirectory().resolve("search-under-ingest");
        publish(SearchUnderIngestBenchmark.run(set, directory, settings, out()), "search-under-ingest");
    }
}
