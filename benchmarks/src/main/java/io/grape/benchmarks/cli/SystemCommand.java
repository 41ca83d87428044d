package io.grape.benchmarks.cli;

import io.grape.benchmarks.system.SystemBenchmark;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.data.VectorSets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench system}: ingestion and search on a whole cluster. */
@Command(
        name = "system",
        mixinStandardHelpOptions = true,
        description = "Ingestion and search through three replicas, beside Lucene in one process.")
final class SystemCommand implements Callable<Integer> {
    private static final int QUICK_ROWS = 3_000;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(
            names = "--set",
            split = ",",
            defaultValue = "glove-100",
            description =
                    "glove-100, minilm-384, mnist-784, or random-DIMENSION, which needs no data (default: ${DEFAULT-VALUE}).")
    private List<String> sets;

    @Option(names = "--rows", defaultValue = "330000", description = "Points to store (default: ${DEFAULT-VALUE}).")
    private int rows;

    @Option(
            names = "--seconds",
            defaultValue = "30",
            description = "Duration of each search measurement (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--in-flight",
            defaultValue = "4",
            description = "Searches at once, closed loop (default: ${DEFAULT-VALUE}).")
    private int inFlight;

    @Option(names = "--no-peers", description = "Without Lucene.")
    private boolean alone;

    @Option(names = "--data", paramLabel = "DIR", description = "Where bin/fetch-data has left its files.")
    private @Nullable Path data;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            defaultValue = "target/bench/vectors",
            description = "Where prepared sets are kept (default: ${DEFAULT-VALUE}).")
    private Path work;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/system",
            description = "On the disk to measure (default: ${DEFAULT-VALUE}); what is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        boolean quick = bench.isQuick();
        Path files =
                data == null ? Path.of(System.getProperty("grape.home", ".")).resolve("data/full") : data;
        for (String name : quick ? List.of("random-32") : sets) {
            VectorSet set = VectorSets.prepare(name, files, work, quick ? QUICK_ROWS : rows);
            SystemBenchmark.Settings settings = quick
                    ? new SystemBenchmark.Settings(3, 2, !alone)
                    : new SystemBenchmark.Settings(seconds, inFlight, !alone);
            bench.finish(SystemBenchmark.run(directory, set, settings, bench.writer()), "system-" + name);
        }
        return 0;
    }
}
