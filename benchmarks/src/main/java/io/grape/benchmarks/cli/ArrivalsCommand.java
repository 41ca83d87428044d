package io.grape.benchmarks.cli;

import io.grape.benchmarks.searchunderingest.ArrivalBenchmark;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.data.VectorSets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench search-under-ingest}: what points that arrive cost those who search. */
@Command(
        name = "search-under-ingest",
        mixinStandardHelpOptions = true,
        description = "Latency of searches while points arrive and are linked, in one process without replication.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ArrivalsCommand implements Callable<Integer> {
    @ParentCommand
    private BenchCommand bench;

    @Option(
            names = "--set",
            defaultValue = "glove-100",
            description = "glove-100, minilm-384, mnist-784 (default: ${DEFAULT-VALUE}).")
    private String set;

    @Option(names = "--rate", defaultValue = "20000", description = "Points a second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(names = "--searches", defaultValue = "1000", description = "Searches a second (default: ${DEFAULT-VALUE}).")
    private int searches;

    @Option(names = "--beam", defaultValue = "64", description = "Of each search (default: ${DEFAULT-VALUE}).")
    private int beam;

    @Option(names = "--seconds", defaultValue = "10", description = "Of each stretch (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--rounds",
            defaultValue = "6",
            description = "Whose searches are counted together; a minute each (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            defaultValue = "target/bench/vectors",
            description = "Where prepared sets are kept (default: ${DEFAULT-VALUE}).")
    private Path work;

    @Override
    public Integer call() throws IOException {
        Path home = Path.of(System.getProperty("grape.home", "."));
        VectorSet prepared = VectorSets.prepare(
                bench.isQuick() ? "random-32" : set,
                home.resolve("data/full"),
                work,
                bench.isQuick() ? 30_000 : Integer.MAX_VALUE);
        ArrivalBenchmark.Settings settings = bench.isQuick()
                ? new ArrivalBenchmark.Settings(5_000, 500, beam, 2, 1)
                : new ArrivalBenchmark.Settings(rate, searches, beam, seconds, rounds);
        bench.finish(ArrivalBenchmark.run(prepared, work.resolve("search-under-ingest"), settings, bench.writer()), "search-under-ingest");
        return 0;
    }
}
