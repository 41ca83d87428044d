package io.grape.benchmarks.harness;

import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.data.VectorSets;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that locate datasets, as a picocli mixin. */
public final class Datasets {
    /** The root of the source checkout. */
    public static final Path CHECKOUT = Path.of(System.getProperty("grape.home", "."));

    /** Help text for an option that selects a dataset. */
    public static final String NAMES = "Dataset: glove-100, minilm-384, mnist-784 or random-DIMENSION.";

    @Option(names = "--data", paramLabel = "DIR", description = "Directory with the downloads of bin/fetch-data.")
    private Path dataDirectory = CHECKOUT.resolve("data/full");

    @Option(names = "--work", paramLabel = "DIR", description = "Directory for prepared datasets and indexes.")
    private Path workDirectory = Path.of("target/bench/vectors");

    /** Returns the first rows of a dataset; see {@link VectorSets#prepare}. */
    public VectorSet prepare(String name, int maxRows) throws IOException {
        return VectorSets.prepare(name, dataDirectory, workDirectory, maxRows);
    }

    /** Returns the directory for prepared datasets and indexes. */
    public Path workDirectory() {
        return workDirectory;
    }
}
