package io.grape.benchmarks.harness;

import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.StealTime;
import io.grape.cli.OptionRules;
import io.grape.testbed.process.NodeLaunchCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** A subcommand of {@code grape bench} that publishes reports. Not thread-safe. */
@Command(mixinStandardHelpOptions = true, showDefaultValues = true)
public abstract class BenchmarkCommand implements Callable<Integer> {
    @Spec
    protected CommandSpec spec;

    @ParentCommand
    protected CommonOptions common;

    private StealTime initialStealTime;
    private boolean hasFailed;

    @Override
    public final Integer call() throws IOException {
        applyOptions();
        System.setProperty(NodeLaunchCommand.WARM_PROPERTY, Boolean.toString(!common.isQuick()));
        initialStealTime = StealTime.now();
        run();
        return hasFailed ? 1 : 0;
    }

    /** Rejects options that cannot take effect, and sets those that {@code --quick} overrides. */
    final void applyOptions() {
        OptionRules rules = OptionRules.of(spec);
        validate(rules);
        if (common.isQuick()) {
            quickOptions().forEach((name, value) -> {
                rules.noEffectIf(true, "with --quick", name);
                spec.findOption(name).setValue(value);
            });
        }
    }

    /** Checks the options that were given. */
    protected void validate(OptionRules rules) {}

    /** Returns the smallest option values, by name, that still exercise the measured behaviour. */
    protected Map<String, Object> quickOptions() {
        return Map.of();
    }

    /** Measures and publishes the results. */
    protected abstract void run() throws IOException;

    /** Prints a report and writes its charts and {@code NAME.json}. */
    protected void publish(Report report, String name) throws IOException {
        double stealPercent = StealTime.now().percentSince(initialStealTime);
        report.metadata(
                "CPU steal time",
                Double.isNaN(stealPercent) ? "unknown" : String.format(Locale.ROOT, "%.1f %%", stealPercent));
        report.print(out());
        Path file = common.outputDirectory().resolve(name + ".json");
        report.writeJson(file);
        progress("written to %s", file);
        try {
            report.writeCharts(common.chartDirectory(), name).forEach(chart -> progress("written to %s", chart));
        } catch (RuntimeException | LinkageError | InternalError e) {
            // Java 2D has no specific exception for a machine without fonts. The remaining results must still be saved.
            progress("Cannot draw the charts: %s. Check that fontconfig and a font are installed.", e);
        }
    }

    /** Prints the reason for a failed check, and makes the command exit with code 1. */
    protected final void fail(String reason) {
        progress("%s", reason);
        hasFailed = true;
    }

    /** Prints a line at once. */
    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency
    protected final void progress(String format, Object... arguments) {
        out().println(String.format(Locale.ROOT, format, arguments));
        out().flush();
    }

    /** Returns the command's standard output. */
    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
