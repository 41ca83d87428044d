package io.grape.cli;

import io.grape.client.GrapeClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code grape node replace}: rebuilds the replicas of a permanently failed node on another node. */
@Command(
        name = "replace",
        description = {
            "Rebuilds a failed node's replicas on another node and removes the failed node.",
            "Add and start the replacement first. Do not restart the failed node; its id cannot be reused."
        },
        footer = "  grape node replace 3 5")
final class ReplaceCommand extends ReplicaPlacementCommand {
    @Parameters(index = "0", paramLabel = "FAILED", description = "Id of the failed node")
    private int failedNodeId;

    @Parameters(index = "1", paramLabel = "NEW", description = "Id of the replacement node")
    private int replacementNodeId;

    @Override
    int execute(GrapeClient client) {
        client.admin().replace(failedNodeId, replacementNodeId);
        boolean done = awaitWithProgress(
                client,
                placement -> ReplicaProgress.remainingReplicas(placement, failedNodeId) == 0,
                placement -> ReplicaProgress.remainingReplicas(placement, failedNodeId));
        if (!done) {
            return report(
                    incompleteExitCode(),
                    "Replacing node " + failedNodeId
                            + ". When 'grape node list' shows no replicas on it, run 'grape node remove " + failedNodeId
                            + "'.");
        }
        client.admin().removeNode(failedNodeId);
        return ReplicaProgress.awaitRemoved(client, failedNodeId, waitSeconds())
                ? report(ExitCode.OK, "Replaced node " + failedNodeId + " with node " + replacementNodeId)
                : report(
                        ExitCode.UNAVAILABLE,
                        "Node " + failedNodeId
                                + " hosts no more replicas, but its removal from the metadata group is still pending.");
    }
}
