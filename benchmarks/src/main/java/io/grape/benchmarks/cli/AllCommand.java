package io.grape.benchmarks.cli;

import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.StolenTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code grape bench all}: runs every benchmark in sequence and prints a summary table. */
@Command(
        name = "all",
        mixinStandardHelpOptions = true,
        description = {
            "Runs every benchmark in sequence. With --quick, runs a smoke test " + "that takes about 15 minutes on two cores.",
            "A full run takes hours and requires the datasets from bin/fetch-data."
        })
final class AllCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    /** Excludes the graph and id map benchmarks, whose setup takes minutes. */
    private static final List<String> QUICK_MICRO = List.of("Router", "Codec", "Core", "Journal", "Kernel");

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private BenchCommand bench;

    @Option(
            names = "--without",
            split = ",",
            paramLabel = "NAME",
            description = "Benchmarks to skip, for example micro,vectors.")
    private List<String> without = List.of();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench",
            description = "Directory on the disk under test (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        boolean quick = bench.isQuick();
        Files.createDirectories(directory);
        Report report = new Report("All benchmarks", List.of(new Column("seconds", 0), Column.lower("failed", 0)))
                .facts(Machine.describe(directory))
                .fact("form", quick ? "quick (smoke test; results are not representative)" : "full");
        CommandLine commands = spec.parent().commandLine();
        List<String> common = common();
        StolenTime atBegin = StolenTime.now();
        int failed = 0;
        for (Map.Entry<String, List<String>> each : runs(quick).entrySet()) {
            if (without.contains(each.getKey())) {
                continue;
            }
            List<String> arguments = new ArrayList<>(each.getValue());
            arguments.addAll(common);
            bench.writer().println("# bench " + String.join(" ", arguments));
            bench.writer().flush();
            bench.begin(StolenTime.now());
            long beginNs = System.nanoTime();
            int code = commands.execute(arguments.toArray(String[]::new));
            failed += code == 0 ? 0 : 1;
            report.row(each.getKey(), (System.nanoTime() - beginNs) / 1e9, code == 0 ? 0 : 1);
        }
        bench.begin(atBegin);
        bench.finish(report, "all");
        return failed == 0 ? 0 : FAILED;
    }

    /** Returns the options to pass on to each benchmark. */
    private List<String> common() {
        List<String> common = new ArrayList<>(
                List.of("--out", bench.out().toString(), "--svg", bench.svg().toString()));
        if (bench.isQuick()) {
            common.add("--quick");
        }
        return common;
    }

    static Map<String, List<String>> runs(boolean quick) {
        Map<String, List<String>> runs = new LinkedHashMap<>();
        for (String name : List.of(
                "balance",
                "search-under-ingest",
                "ingest",
                "replication",
                "snapshot-install",
                "failover",
                "scale-out",
                "system",
                "stores",
                "memory",
                "soak")) {
            runs.put(name, List.of(name));
        }
        if (quick) {
            runs.put("replication", List.of("replication", "--policies", "force"));
        }
        List<String> micro = new ArrayList<>(List.of("micro"));
        micro.addAll(quick ? QUICK_MICRO : List.of());
        runs.put("micro", micro);
        runs.put(
                "vectors",
                quick
                        ? List.of("vectors", "--set", "random-32", "--rows", "3000", "--peers", "lucene,jvector")
                        : List.of("vectors"));
        return runs;
    }
}
