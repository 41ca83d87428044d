package io.grape.cli;

import io.grape.client.GrapeClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code grape status}: prints cluster health and the state of each group and node. Exits with 69 if a node is
 * unreachable.
 */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = {
            "Shows the health of the cluster, its groups and its nodes.",
            "Health is green if all replicas can vote, yellow if every Raft group has a quorum, and red otherwise."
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
            ClusterReport report = ClusterReport.of(client);
            if (output.isJson()) {
                OutputOptions.print(spec.commandLine().getOut(), report::write);
            } else {
                report.print(
                        spec.commandLine().getOut(),
                        spec.commandLine().getColorScheme().ansi());
            }
            return report.allNodesReachable() ? ExitCode.OK : ExitCode.UNAVAILABLE;
        }
    }
}
