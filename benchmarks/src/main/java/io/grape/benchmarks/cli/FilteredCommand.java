package io.grape.benchmarks.cli;

import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.FilteredBenchmark;
import io.grape.benchmarks.vectors.data.VectorSets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code grape bench filtered} command. */
@Command(
        name = "filtered",
        mixinStandardHelpOptions = true,
        description = "Compares filtered search with Lucene and an exact scan, and measures payload indexing.")
@SuppressWarnings("NullAway.Init") // injected by picocli
final class FilteredCommand implements Callable<Integer> {

    @ParentCommand
    private BenchCommand bench;

    @Option(
            names = "--set",
            split = ",",
            defaultValue = "glove-100",
            description = "Datasets: glove-100, minilm-384 or mnist-784 (default: ${DEFAULT-VALUE}).")
    private List<String> datasetNames;

    @Option(
            names = "--rows",
            defaultValue = "50000",
            description = "Maximum number of rows per dataset (default: ${DEFAULT-VALUE}).")
    private int maxRows;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            defaultValue = "target/bench/vectors",
            description = "Directory for datasets and indexes (default: ${DEFAULT-VALUE}).")
    private Path workDirectory;

    @Override
    public Integer call() throws IOException {
        Path data = Path.of(System.getProperty("grape.home", "."), "data/full");
        for (String name : datasetNames) {
            List<Report> reports =
                    FilteredBenchmark.run(VectorSets.prepare(name, data, workDirectory, maxRows), bench.isQuick());
            bench.publishReport(reports.getFirst(), "filtered-" + name);
            bench.publishReport(reports.getLast(), "filtered-ingest-" + name);
        }
        return 0;
    }
}
