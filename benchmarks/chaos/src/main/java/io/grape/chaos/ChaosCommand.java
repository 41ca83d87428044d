package io.grape.chaos;

import io.grape.cli.OptionRules;
import io.grape.raft.journal.JournalBackEnd;
import io.grape.testbed.DiskMode;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code grape chaos}: injects faults into real node processes and checks durability and linearizability. */
@Command(
        name = "chaos",
        mixinStandardHelpOptions = true,
        description = {
            "Injects faults into real node processes while clients read and write, then checks that"
                    + " no acknowledged write was lost and that the history is linearizable.",
            "The seed determines the fault schedule, but not how faults interleave with requests."
        },
        footerHeading = "%nExamples:%n",
        footer = "  grape chaos --seed 7 --minutes 5")
final class ChaosCommand implements Callable<Integer> {
    private static final int EXIT_VIOLATION = 1;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed for the fault schedule (default: random, printed at startup).")
    @Nullable
    private Long seed;

    @Option(
            names = "--minutes",
            defaultValue = "1",
            description = "Duration of fault injection per run (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(
            names = "--runs",
            defaultValue = "1",
            description = "Number of runs, with consecutive seeds (default: ${DEFAULT-VALUE}).")
    private int runs;

    @Option(names = "--nodes", defaultValue = "3", description = "Number of nodes: 3 or 5 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Number of data groups (default: one per node). With 32 or more, idle groups hibernate.")
    private int groups;

    @Option(
            names = "--full-copies",
            description =
                    "Start with one group on every node. Migration faults then partition and merge the cluster in turn.")
    private boolean hasFullCopies;

    @Option(names = "--defect", hidden = true, description = "Inject a known bug that the run must detect.")
    @Nullable
    private String defect;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "NAME",
            description = "Faults to inject, for example kill-majority,migration (default: all).")
    private List<String> faults = List.of();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "target/chaos",
            description = "Directory for data and logs, which are kept only on failure (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(
            names = "--shared-disk",
            description = "Do not mount a file system per node. Disk faults then affect only the journal.")
    private boolean isDiskShared;

    @Option(
            names = "--threading",
            paramLabel = "MODE",
            description = "Threading of the nodes: auto, shared, dedicated (as on 16 processors) or mixed"
                    + " (default: chosen by the seed).")
    @Nullable
    private Threading threading;

    @Option(names = "--mapped-journal", description = "Append to the journals through memory mappings")
    private boolean isJournalMapped;

    @Override
    public Integer call() throws IOException {
        OptionRules.of(spec).positive("--runs", "--minutes").excludes("--full-copies", "--groups");
        if (groups < 0 || groups == 1) {
            throw new ParameterException(
                    spec.commandLine(), "--groups must be at least 2 so that shards can migrate, but was " + groups);
        }
        try {
            ChaosRun.validateNames(faults, defect);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        PrintWriter out = spec.commandLine().getOut();
        long firstSeed = seed == null ? RandomGenerator.getDefault().nextInt(1 << 20) : seed;
        DiskMode diskMode = isDiskShared ? DiskMode.SHARED : DiskMode.detect(directory, out::println);
        int failedRuns = 0;
        for (int run = 0; run < runs; run++) {
            Duration duration = Duration.ofMillis(Math.round(minutes * 60_000));
            out.println("seed " + (firstSeed + run) + (defect == null ? "" : ", injected defect " + defect));
            ChaosRun.Settings settings = new ChaosRun.Settings(
                    firstSeed + run,
                    nodes,
                    hasFullCopies ? FaultyCluster.FULL_COPIES : groups,
                    duration,
                    directory,
                    diskMode,
                    defect,
                    faults,
                    threading == null ? Threading.ofSeed(firstSeed + run) : threading,
                    isJournalMapped ? JournalBackEnd.MAPPED : JournalBackEnd.WRITE);
            ChaosResult result = ChaosRun.run(settings, out);
            result.print(out, settings.command());
            failedRuns += result.violations().isEmpty() ? 0 : 1;
        }
        out.println(runs + " runs, " + failedRuns + " with violations");
        return failedRuns == 0 ? 0 : EXIT_VIOLATION;
    }
}
