package io.grape.benchmarks.convert;

import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.vectors.data.GlossEmbedding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code grape convert glosses}: generates the minilm-384 dataset. */
@Command(
        name = "glosses",
        mixinStandardHelpOptions = true,
        description = "Generates the minilm-384 dataset by embedding WordNet glosses. Resumes an interrupted run.",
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

    @Option(
            names = "--work",
            paramLabel = "DIR",
            defaultValue = "target/bench/vectors",
            description = "Directory for prepared datasets (default: ${DEFAULT-VALUE}).")
    private Path workDirectory;

    @Override
    public Integer call() throws IOException {

        Path file = GlossEmbedding.run(Datasets.CHECKOUT, workDirectory, rows);
        spec.commandLine().getOut().println("written to " + file);
        return 0;
    }
}
