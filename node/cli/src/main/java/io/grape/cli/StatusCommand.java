package io.grape.cli;

import io.grape.client.GrapeClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code grape status}: prints cluster health and the state of each group and node. Succeeds only if the health is
 * green.
 */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = {
            "Shows the health of the cluster, its groups and its nodes.",
            "Green means that writes are accepted and every replica is keeping up. Otherwise the reasons are listed.",
            "Exits with 0 if green, with 69 if red or a node is unreachable, and otherwise with 1."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape status --endpoints localhost:9410",
            "  grape status --json | jq -r '.nodes[] | select(.lag > 1000) | .node'"
        })
final class StatusCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        try (GrapeClient client = options.connect()) {
            ClusterReport report = ClusterReport.afterElections(client);
            if (output.isJson()) {
                OutputOptions.print(spec.commandLine().getOut(), report::write);
            } else {
                report.print(
                        spec.commandLine().getOut(),
                        spec.commandLine().getColorScheme().ansi());
            }
            return report.exitCode();
        }
    }
}
