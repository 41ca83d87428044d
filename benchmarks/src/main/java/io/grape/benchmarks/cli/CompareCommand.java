package io.grape.benchmarks.cli;

import io.grape.benchmarks.report.compare.Comparison;
import io.grape.cli.OptionRules;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape bench compare}: compares the results of two runs of a benchmark. */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description = "Compares two runs of a benchmark, showing each result's ratio and the noise between rounds.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench compare old.json new.json --fail-over 1.2")
final class CompareCommand implements Callable<Integer> {
    private static final int EXIT_REGRESSION = 1;

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "OLD.json", description = "Baseline result file.")
    private Path baseline;

    @Parameters(index = "1", paramLabel = "NEW.json", description = "Result file to compare with the baseline.")
    private Path candidate;

    @Option(
            names = "--fail-over",
            paramLabel = "FACTOR",
            description =
                    "Exit with code 1 if a result regresses by more than this factor (such as 1.2), allowing for noise.")
    @Nullable
    private Double regressionThreshold;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        OptionRules.of(spec).noEffectIf(true, "on this command", "--quick", "--out", "--svg");
        Comparison comparison = Comparison.of(baseline, candidate);
        comparison.print(out);
        if (regressionThreshold == null) {
            return 0;
        }
        int regressions = comparison.countRegressions(regressionThreshold);
        out.println(regressions + " results regressed by more than a factor of " + regressionThreshold);
        return regressions == 0 ? 0 : EXIT_REGRESSION;
    }
}
