package io.grape.cli;

import io.grape.client.GrapeClient;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code grape top}: periodically prints the cluster status and commit rate. */
@Command(
        name = "top",
        mixinStandardHelpOptions = true,
        description = "Shows live cluster status and commit rate.",
        footerHeading = "%nExamples:%n",
        footer = {"  grape top --interval 5", "  grape top --iterations 3 > status.txt"})
final class TopCommand implements Callable<Integer> {
    /** ANSI sequences that move the cursor home (CUP) and clear the screen (ED). */
    private static final String CLEAR = "\u001b[H\u001b[2J";

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Option(names = "--interval", paramLabel = "SECONDS", defaultValue = "2", description = "Refresh interval. Default: ${DEFAULT-VALUE}")
    private double intervalSeconds;

    @Option(names = "--iterations", defaultValue = "0", description = "Number of refreshes; 0 runs until interrupted. Default: ${DEFAULT-VALUE}")
    private int rounds;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Ansi ansi = spec.commandLine().getColorScheme().ansi();
        try (GrapeClient client = options.connect()) {
            long committedBefore = -1;
            long beforeNs = 0;
            int round = 0;
            while (!Thread.currentThread().isInterrupted()) {
                ClusterReport report = ClusterReport.of(client);
                long nowNs = System.nanoTime();
                long committed = report.committed();
                out.print(ansi.enabled() ? CLEAR : "");
                report.print(out, ansi);
                if (committedBefore >= 0) {
                    double seconds = (nowNs - beforeNs) / 1e9;
                    out.printf(
                            "%,.0f entries committed per second across all groups%n",
                            (committed - committedBefore) / seconds);
                }
                out.println();
                out.flush();
                committedBefore = committed;
                beforeNs = nowNs;
                if (++round == rounds) {
                    break;
                }
                LockSupport.parkNanos((long) (intervalSeconds * TimeUnit.SECONDS.toNanos(1)));
            }
        }
        return ExitCode.OK;
    }
}
