package io.grape.benchmarks.cli;

import io.grape.benchmarks.harness.BenchmarkCommand;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code grape bench all}: runs every benchmark in sequence and prints a summary table. */
@Command(
        name = "all",
        description = "Runs every benchmark. Without --quick, this takes hours and needs bin/fetch-data.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench all --quick")
final class AllCommand extends BenchmarkCommand {
    /** Selects small inputs for the benchmarks whose {@code --quick} only shortens the measurement. */
    private static final Map<String, List<String>> QUICK_ARGUMENTS = Map.of(
            "micro",
            List.of("Router", "Codec", "Core", "Journal", "Kernel"),
            "replication",
            List.of("--policies=force"),
            "vectors",
            List.of("--set=random-32", "--rows=3000", "--peers=lucene,jvector"));

    @Option(names = "--without", split = ",", paramLabel = "NAME", description = "Benchmarks to skip.")
    private List<String> excluded = List.of();

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory on the disk under test.")
    private Path directory = Path.of("target/bench");

    @Override
    protected void run() throws IOException {
        List<String> names = benchmarkNames();
        for (String name : excluded) {
            if (!names.contains(name)) {
                throw new ParameterException(
                        spec.commandLine(), "--without: unknown benchmark '" + name + "'; use any of " + names);
            }
        }
        Report report = new Report("All benchmarks")
                .metadata(MachineInfo.describe(Files.createDirectories(directory)))
                .metadata("form", common.isQuick() ? "quick (smoke test; results are not representative)" : "full");
        for (String name : names) {
            if (!excluded.contains(name)) {
                runBenchmark(name, report);
            }
        }
        publish(report, "all");
    }

    private void runBenchmark(String name, Report report) {
        String[] arguments = arguments(name).toArray(String[]::new);
        progress("# bench %s", String.join(" ", arguments));
        long startNs = System.nanoTime();
        int exitCode = new CommandLine(new BenchCommand()).setOut(out()).execute(arguments);
        report.row(name)
                .info("seconds", 0, (System.nanoTime() - startNs) / 1e9)
                .lower("failed", 0, exitCode == 0 ? 0 : 1);
        if (exitCode != 0) {
            fail(name + " failed with exit code " + exitCode);
        }
    }

    List<String> arguments(String name) {
        List<String> arguments =
                new ArrayList<>(List.of(name, "--out=" + common.outputDirectory(), "--svg=" + common.chartDirectory()));
        if (spec.parent().subcommands().get(name).getCommand() instanceof ClusterBenchmark) {
            arguments.add("--dir=" + directory);
        }
        if (common.isQuick()) {
            arguments.add("--quick");
            arguments.addAll(QUICK_ARGUMENTS.getOrDefault(name, List.of()));
        }
        return arguments;
    }

    static List<String> benchmarkNames() {
        return Stream.of(BenchCommand.class.getAnnotation(Command.class).subcommands())
                .filter(type -> BenchmarkCommand.class.isAssignableFrom(type) && type != AllCommand.class)
                .map(type -> type.getAnnotation(Command.class).name())
                .toList();
    }
}
