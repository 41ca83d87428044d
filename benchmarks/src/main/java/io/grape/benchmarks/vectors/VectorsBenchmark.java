package io.grape.benchmarks.vectors;

import io.grape.benchmarks.harness.BenchmarkCommand;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.cli.OptionRules;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prepares datasets, builds the index of each library and measures its searches. */
@Command(
        name = "vectors",
        description = "Compares Grape's index with the fastest libraries at equal recall.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench vectors --quick")
public final class VectorsBenchmark extends BenchmarkCommand {

    @Option(
            names = "--set",
            split = ",",
            description = "Datasets: glove-100, glove-100-dot, minilm-384, mpnet-768, those two with -questions,"
                    + " mnist-784, or the generated two-sites,"
                    + " latent-DIMENSION, near-duplicates, drift, unequal-scales or zero-placeholders.")
    private List<String> datasetNames = List.of("glove-100");

    @Option(names = "--rows", description = "Maximum number of rows per dataset.")
    private int maxRows = Integer.MAX_VALUE;

    @Option(
            names = "--peers",
            split = ",",
            description = "Libraries to compare, by default all: symphonyqg, symphonyqg-8, svs, faiss, scann, lucene,"
                    + " jvector, hnswlib and usearch. Unavailable ones are skipped.")
    private List<String> peers = Drivers.BASELINES;

    @Option(
            names = "--phase",
            description =
                    "BUILD rebuilds every index; SEARCH uses existing ones; ALL builds missing ones and searches.")
    private Phase phase = Phase.ALL;

    @Option(
            names = "--filtered",
            description =
                    "Instead compare filtered search with Lucene and an exact scan, and measure payload indexing.")
    private boolean filtered;

    @Mixin
    private Datasets datasets;

    private enum Phase {
        BUILD,
        SEARCH,
        ALL
    }

    @Override
    protected void validate(OptionRules rules) {
        rules.excludes("--filtered", "--peers", "--phase");
    }

    @Override
    protected void run() throws IOException {
        for (String name : datasetNames) {
            VectorSet set = datasets.prepare(name, maxRows);
            if (filtered) {
                List<Report> reports = FilteredBenchmark.run(set, common.isQuick());
                publish(reports.getFirst(), "filtered-" + name);
                publish(reports.getLast(), "filtered-ingest-" + name);
            } else {
                compareIndexes(set);
            }
        }
    }

    private void compareIndexes(VectorSet set) throws IOException {
        List<IndexEngine> engines = new Drivers(Datasets.CHECKOUT, datasets.workDirectory(), out()).find(peers, set);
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
