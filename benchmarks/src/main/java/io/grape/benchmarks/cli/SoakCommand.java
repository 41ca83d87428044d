package io.grape.benchmarks.cli;

import io.grape.benchmarks.soak.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code grape bench soak}: mixed load for a while; exits with 1 if something grows or an error was not asked for. */
@Command(
        name = "soak",
        mixinStandardHelpOptions = true,
        description = {
            "Mixed load on three node processes, and whether heap, memory outside of it, threads, files and sessions stay as they are.",
            "Exits with 1 if something grows by the rule that is printed first, or if there was an error that was not asked for."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  grape bench soak --minutes 2", "  grape bench soak --minutes 20 --svg docs/images"})
final class SoakCommand implements Callable<Integer> {
    private static final int QUICK_SAMPLES = 8;
    private static final int SAMPLES = 40;
    private static final int SAMPLES_A_MINUTE = 8;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private BenchCommand bench;

    @Option(names = "--minutes", defaultValue = "20", description = "Of load (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(
            names = "--points",
            defaultValue = "20000",
            description = "Written again and again (default: ${DEFAULT-VALUE}).")
    private int points;

    @Option(
            names = "--rate",
            defaultValue = "100",
            description = "Writes a second, and reads a second (default: ${DEFAULT-VALUE}).")
    private int perSecond;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/bench/soak",
            description = "For data and logs (default: ${DEFAULT-VALUE}); what is made there is removed.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        Soak.Settings settings = bench.isQuick()
                ? new Soak.Settings(0.5, QUICK_SAMPLES, 2_000, perSecond)
                : new Soak.Settings(
                        minutes,
                        Math.clamp(Math.round(minutes * SAMPLES_A_MINUTE), QUICK_SAMPLES, SAMPLES),
                        points,
                        perSecond);
        Soak.Result result = Soak.run(directory, settings, bench.writer());
        bench.finish(result.report(), "soak");
        bench.writer().println(result.isFlat() ? "flat" : "NOT FLAT: see the rows with a 0");
        bench.writer()
                .println(result.hasErrors() ? "ERRORS that were not asked for" : "no error that was not asked for");
        return result.isFlat() && !result.hasErrors() ? 0 : 1;
    }
}
