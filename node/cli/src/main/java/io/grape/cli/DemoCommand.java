package io.grape.cli;

import io.grape.cli.demo.Demo;
import io.grape.cli.demo.DemoSettings;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code grape demo}: runs the demo. Exits with 0 only if no acknowledged write was lost and all exact search results
 * are correct.
 */
@Command(
        name = "demo",
        description = {
            "Demonstrates search and failover on a local cluster.",
            "Starts a cluster, loads 20,000 word vectors, runs searches, kills the leader under write load, "
                    + "and verifies that every node has every acknowledged write."
        },
        footer = {"  grape demo", "  grape demo --nodes 5 --keep --no-prompt"})
final class DemoCommand extends BaseCommand implements Callable<Integer> {
    @Option(names = "--nodes", defaultValue = "3", description = "Number of nodes, 1 to 9. Default: ${DEFAULT-VALUE}")
    private int nodes;

    @Option(names = "--no-prompt", description = "Skip the interactive search prompt")
    private boolean noPrompt;

    @Option(names = "--partition", description = "Also add a node, and partition the cluster under write load")
    private boolean partitions;

    @Option(names = "--keep", description = "Leave the cluster running and print how to connect to it")
    private boolean keep;

    @Option(
            names = "--sync",
            defaultValue = "force",
            description = "Journal fsync policy: force, async or none. Default: ${DEFAULT-VALUE}")
    private String syncPolicy = "force";

    @Option(names = "--words", paramLabel = "FILE", description = "Vector file to load instead of data/glove-20k.gvec")
    private @Nullable Path wordFile;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "Directory for node data and logs. Default: a new directory under ~/.grape (.grape in a source checkout)")
    private @Nullable Path directory;

    @Override
    public Integer call() throws IOException {
        Optional<Console> terminal = Optional.ofNullable(System.console()).filter(Console::isTerminal);
        BufferedReader promptInput = terminal.isEmpty() || noPrompt
                ? null
                : new BufferedReader(terminal.get().reader());
        DemoSettings settings = new DemoSettings(
                nodes,
                wordFile != null ? wordFile : GrapeHome.sampleFile(),
                directory != null
                        ? directory.toAbsolutePath()
                        : GrapeHome.workDirectory()
                                .resolve("demo-" + ProcessHandle.current().pid()),
                syncPolicy,
                GrapeCli.class.getName(),
                keep,
                partitions,
                promptInput);
        boolean passed = new Demo(settings, out()).run();
        return passed ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }
}
