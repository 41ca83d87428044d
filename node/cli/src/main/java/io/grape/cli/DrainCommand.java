package io.grape.cli;

import io.grape.client.GrapeClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code grape node drain}: empties a node, so that it can be removed. */
@Command(
        name = "drain",
        mixinStandardHelpOptions = true,
        description = {
            "Moves all replicas of a node elsewhere and hands the shards of its group to others, and shows how far that is.",
            "Ending this command does not end the drain.",
            "Afterwards: grape node remove ID, then stop it."
        })
final class DrainCommand extends ReplicaWish {
    @Parameters(paramLabel = "ID", description = "The node")
    private int nodeId;

    @Option(names = "--cancel", description = "End the drain: the node may hold replicas again.")
    private boolean cancel;

    @Override
    int ask(GrapeClient client) {
        if (cancel) {
            client.admin().cancelDrain(nodeId);
            return tell(ExitCode.OK, "node " + nodeId + " is not drained any more");
        }
        client.admin().drain(nodeId);
        if (seconds() == 0) {
            return tell(ExitCode.OK, "node " + nodeId + " is being drained; see: grape node list");
        }
        boolean done = follow(
                client,
                placement ->
                        ReplicaProgress.left(placement, nodeId) == 0 && ReplicaProgress.isParked(placement, nodeId),
                placement -> ReplicaProgress.left(placement, nodeId) + ReplicaProgress.shardsLeft(placement, nodeId));
        return done
                ? tell(
                        ExitCode.OK,
                        "node " + nodeId + " holds no replica: grape node remove " + nodeId + ", then stop it")
                : tell(
                        ExitCode.UNAVAILABLE,
                        "node " + nodeId + " still holds replicas, or its group shards; the drain goes on, unless"
                                + " rebalancing is paused"
                                + ReplicaProgress.waiting(client.admin().placement(), nodeId));
    }
}
