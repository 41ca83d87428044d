package io.grape.benchmarks.convert;

import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.vectors.data.GlossEmbedding;
import io.grape.benchmarks.vectors.data.GlossModel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code grape convert glosses}: generates a dataset of real embeddings. */
@Command(
        name = "glosses",
        mixinStandardHelpOptions = true,
        description = "Generates minilm-384 or mpnet-768 by embedding WordNet glosses. Resumes an interrupted run.",
        footerHeading = "%nExamples:%n",
        footer = "  grape convert glosses --rows 1000")
@SuppressWarnings("NullAway.Init") // injected by picocli
final class EmbedCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--rows",
            defaultValue = "111000",
            description = "Total number of rows in the dataset (default: ${DEFAULT-VALUE}).")
    private int rows;

    @Option(names = "--model", defaultValue = "minilm", description = "minilm or mpnet (default: ${DEFAULT-VALUE}).")
    private GlossModel model;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            defaultValue = "target/bench/vectors",
            description = "Directory for prepared datasets (default: ${DEFAULT-VALUE}).")
    private Path workDirectory;

    @Override
    public Integer call() throws IOException {

        Path file = GlossEmbedding.run(Datasets.CHECKOUT, workDirectory, model, rows);
        spec.commandLine().getOut().println("written to " + file);
        return 0;
    }
}
