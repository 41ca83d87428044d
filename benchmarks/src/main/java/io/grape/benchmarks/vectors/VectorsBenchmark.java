package io.grape.benchmarks.vectors;

import io.grape.benchmarks.harness.BenchmarkCommand;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.VectorSet;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prepares datasets, builds the index of each library and measures its searches. */
@Command(
        name = "vectors",
        description = "Compares Grape's index with Lucene, JVector, hnswlib and usearch at equal recall.")
public final class VectorsBenchmark extends BenchmarkCommand {

    @Option(
            names = "--set",
            split = ",",
            description = "Datasets: glove-100, glove-100-dot, minilm-384, mnist-784, or the generated two-sites,"
                    + " latent-DIMENSION, near-duplicates, drift, unequal-scales or zero-placeholders.")
    private List<String> datasetNames = List.of("glove-100");

    @Option(names = "--rows", description = "Maximum number of rows per dataset.")
    private int maxRows = Integer.MAX_VALUE;

    @Option(names = "--peers", split = ",", description = "Libraries to compare; unavailable ones are skipped.")
    private List<String> peers = List.of("lucene", "jvector", "hnswlib", "usearch");

    @Option(
            names = "--phase",
            description =
                    "BUILD rebuilds every index; SEARCH uses existing ones; ALL builds missing ones and searches.")
    private Phase phase = Phase.ALL;

    @Mixin
    private Datasets datasets;

    private enum Phase {
        BUILD,
        SEARCH,
        ALL
    }

    @Override
    protected void run() throws IOException {
        for (String name : datasetNames) {
            VectorSet set = datasets.prepare(name, maxRows);
            List<IndexEngine> engines = new Drivers(Datasets.CHECKOUT, datasets.workDirectory(), out()).find(peers);
            VectorsComparison comparison = new VectorsComparison(set, engines, out(), common.isQuick());
            if (phase != Phase.SEARCH) {
                comparison.build(phase == Phase.BUILD);
            }
            if (phase != Phase.BUILD) {
                VectorsResult result = comparison.search();
                List<Report> reports = result.reports();
                for (int i = 0; i < reports.size(); i++) {
                    publish(reports.get(i), "vectors-" + result.name() + "-" + i);
                }
                publish(SearchScaling.measure(set, common.isQuick()), "vectors-" + result.name() + "-threads");
            }
        }
    }
}
