package io.grape.benchmarks.cli;

import io.grape.benchmarks.micro.MicroBenchmarks;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.StolenTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code grape bench}: measures, beside peers where there are any, and leaves a table and a JSON file. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        subcommands = {
            AllCommand.class,
            ArrivalsCommand.class,
            BalanceCommand.class,
            CompareCommand.class,
            EmbedCommand.class,
            IngestBenchCommand.class,
            FailoverCommand.class,
            GrowthCommand.class,
            InstallCommand.class,
            LonghaulCommand.class,
            ReplicationCommand.class,
            SoakCommand.class,
            StoresCommand.class,
            SystemCommand.class,
            VectorsCommand.class
        },
        description = "Measures Grape beside its peers, in one run; ends with tables, JSON files and pictures.")
final class BenchCommand implements Runnable {
    private StolenTime atBegin = StolenTime.now();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before run
    private CommandSpec spec;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            defaultValue = "target/bench",
            description = "Where the JSON files go (default: ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init") // picocli sets it before run
    private Path out;

    @Option(
            names = "--svg",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "Where the pictures go, as SVG files (default: beside the JSON files).")
    @Nullable
    private Path svg;

    @Option(
            names = "--quick",
            scope = ScopeType.INHERIT,
            description = "Short runs: to see that it works, not for figures.")
    private boolean quick;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Name a benchmark: see --help");
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "The hot paths one by one, by JMH, with bytes allocated per operation.")
    int micro(
            @Parameters(
                            arity = "0..*",
                            paramLabel = "PATTERN",
                            description = "Regular expressions over Class.method; without one everything runs.")
                    List<String> patterns)
            throws RunnerException, IOException {
        finish(
                MicroBenchmarks.run(patterns == null ? List.of() : patterns, quick, out.resolve("micro-jmh.json")),
                "micro");
        return 0;
    }

    boolean isQuick() {
        return quick;
    }

    Path out() {
        return out;
    }

    Path svg() {
        return svg == null ? out : svg;
    }

    /** Prints a report and writes its files. */
    void finish(Report report, String name) throws IOException {
        Path file = out.resolve(name + ".json");
        double stolen = StolenTime.now().percentSince(atBegin);
        report.fact(
                "processor time that the host kept, of the whole run",
                Double.isNaN(stolen) ? "not known" : String.format(Locale.ROOT, "%.1f %%", stolen));
        report.print(writer());
        report.writeJson(file);
        writer().println("written to " + file);
        for (Path picture : report.writeCharts(svg(), name)) {
            writer().println("written to " + picture);
        }
    }

    /** Says when the run began that the next reports are of, where one process makes several. */
    void begin(StolenTime then) {
        atBegin = then;
    }

    PrintWriter writer() {
        return spec.commandLine().getOut();
    }
}
