package io.grape.cli;

import io.grape.client.GrapeClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code grape node move-replica}: moves one replica of a group to another node. */
@Command(
        name = "move-replica",
        description = {
            "Moves one replica of a Raft group to another node.",
            "The new replica catches up as a learner and is promoted to voter before the old one is removed. "
                    + "The group is then pinned to its nodes for as long as they remain in the cluster."
        },
        footer = "  grape node move-replica 2 1 4")
final class MoveReplicaCommand extends ReplicaPlacementCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "Data group id")
    private int groupId;

    @Parameters(index = "1", paramLabel = "FROM", description = "Source node id")
    private int sourceNodeId;

    @Parameters(index = "2", paramLabel = "TO", description = "Destination node id")
    private int targetNodeId;

    @Override
    int execute(GrapeClient client) {
        client.admin().moveReplica(groupId, sourceNodeId, targetNodeId);
        boolean done = awaitWithProgress(
                client,
                placement -> ReplicaProgress.isVoter(placement, groupId, targetNodeId)
                        && !ReplicaProgress.isVoter(placement, groupId, sourceNodeId)
                        && ReplicaProgress.isSettled(placement, groupId),
                placement -> ReplicaProgress.isSettled(placement, groupId) ? 0 : 1);
        String route = " from node " + sourceNodeId + " to node " + targetNodeId;
        return done
                ? report(ExitCode.OK, "Moved replica of group " + groupId + route)
                : report(
                        incompleteExitCode(),
                        "Moving replica of group " + groupId + route + ". Check progress with 'grape node list'.");
    }
}
