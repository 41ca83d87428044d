package io.grape.cli;

import io.grape.client.GrapeClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code grape node drain}: moves all data off a node so that it can be removed. */
@Command(
        name = "drain",
        description = {
            "Moves all replicas and shards off a node so that it can be removed.",
            "The drain continues in the background if this command is interrupted.",
            "When it completes, run 'grape node remove ID' and stop the node."
        },
        footer = {"  grape node drain 4", "  grape node drain 4 --cancel"})
final class DrainCommand extends ReplicaPlacementCommand {
    @Parameters(paramLabel = "ID", description = "Id of the node to drain")
    private int nodeId;

    @Option(names = "--cancel", description = "Cancel the drain and allow the node to host replicas again")
    private boolean cancel;

    @Override
    void checkOptions(OptionRules rules) {
        rules.excludes("--cancel", "--wait", "--no-wait");
    }

    @Override
    int execute(GrapeClient client) {
        if (cancel) {
            client.admin().cancelDrain(nodeId);
            return report(ExitCode.OK, "Cancelled the drain of node " + nodeId);
        }
        client.admin().drain(nodeId);
        if (waitSeconds() == 0) {
            return report(ExitCode.OK, "Draining node " + nodeId + ". Check progress with 'grape node list'.");
        }
        return awaitDrained(client, nodeId)
                ? report(
                        ExitCode.OK,
                        "Node " + nodeId + " is drained. Run 'grape node remove " + nodeId + "', then stop the node.")
                : report(
                        ExitCode.UNAVAILABLE,
                        "Timed out waiting for node " + nodeId
                                + " to drain. The drain continues unless rebalancing is paused. Remaining groups:"
                                + ReplicaProgress.describePendingGroups(
                                        client.admin().placement(), nodeId));
    }
}
