package io.grape.benchmarks.cli;

import io.grape.benchmarks.system.IsolationBenchmark;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.data.VectorSets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench isolation}: measures the effect of one client's long scans on another's searches. */
@Command(
        name = "isolation",
        mixinStandardHelpOptions = true,
        description = "Measures search latency on one node while another client runs exact searches.")
@SuppressWarnings("NullAway.Init") // injected by picocli
final class IsolationCommand implements Callable<Integer> {
    @ParentCommand
    private BenchCommand bench;

    @Option(
            names = "--set",
            defaultValue = "glove-100",
            description = "Dataset: glove-100, minilm-384 or mnist-784 (default: ${DEFAULT-VALUE}).")
    private String datasetName;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Duration of each phase (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--dir",
            defaultValue = "target/bench/isolation",
            description = "Directory for the node (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(
            names = "--work",
            defaultValue = "target/bench/vectors",
            description = "Directory for prepared datasets (default: ${DEFAULT-VALUE}).")
    private Path workDirectory;

    @Override
    public Integer call() throws IOException {
        bench.rejectWithQuick("--set", "--seconds");
        Path data = Path.of(System.getProperty("grape.home", "."), "data/full");
        VectorSet dataset = bench.isQuick()
                ? VectorSets.prepare("random-8", data, workDirectory, 256)
                : VectorSets.prepare(datasetName, data, workDirectory, Integer.MAX_VALUE);
        bench.publishReport(IsolationBenchmark.run(dataset, directory, bench.isQuick() ? 0.2 : seconds), "isolation");
        return 0;
    }
}
