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

/** {@code grape bench all}: one benchmark after the other, and one table at the end. */
@Command(
        name = "all",
        mixinStandardHelpOptions = true,
        description = {
            "Runs every benchmark, one after the other. With --quick in short forms, about a quarter of an hour on two cores: to see that they all work.",
            "At full size it takes hours, and needs the data of bin/fetch-data."
        })
final class AllCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    /** The graph and the id map are filled anew for each of their figures, which takes minutes. */
    private static final List<String> QUICK_MICRO = List.of("Router", "Codec", "Core", "Journal", "Kernel");

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(
            names = "--without",
            split = ",",
            paramLabel = "NAME",
            description = "Benchmarks to leave out, such as micro,vectors.")
    private List<String> without = List.of();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench",
            description = "On the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        boolean quick = bench.isQuick();
        Files.createDirectories(directory);
        Report report = new Report("All benchmarks", List.of(new Column("seconds", 0), Column.lower("failed", 0)))
                .facts(Machine.describe(directory))
                .fact("form", quick ? "short: that they work, not what they show" : "full");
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

    /** What was said to this command, for the others. */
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
