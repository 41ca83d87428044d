package io.grape.benchmarks.cli;

import io.grape.benchmarks.harness.BenchmarkCommand;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.FilteredBenchmark;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code grape bench filtered} command. */
@Command(
        name = "filtered",
        description = "Compares filtered search with Lucene and an exact scan, and measures payload indexing.")
final class FilteredCommand extends BenchmarkCommand {

    @Option(names = "--set", split = ",", description = Datasets.NAMES)
    private List<String> datasetNames = List.of("glove-100");

    @Option(names = "--rows", description = "Maximum number of rows per dataset.")
    private int maxRows = 50_000;

    @Mixin
    private Datasets datasets;

    @Override
    protected void run() throws IOException {
        for (String name : datasetNames) {
            List<Report> reports = FilteredBenchmark.run(datasets.prepare(name, maxRows), common.isQuick());
            publish(reports.getFirst(), "filtered-" + name);
            publish(reports.getLast(), "filtered-ingest-" + name);
        }
    }
}
