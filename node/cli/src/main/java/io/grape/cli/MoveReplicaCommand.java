package io.grape.cli;

import io.grape.client.GrapeClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code grape node move-replica}: one replica of a group goes from one node to another. */
@Command(
        name = "move-replica",
        mixinStandardHelpOptions = true,
        description = {
            "Moves one replica of a group to another node: learner, snapshot, caught up, voter; then the old one leaves.",
            "From then on the group stays where it is, as long as its nodes do."
        })
final class MoveReplicaCommand extends ReplicaWish {
    @Parameters(index = "0", paramLabel = "GROUP", description = "A group that holds points")
    private int groupId;

    @Parameters(index = "1", paramLabel = "FROM", description = "Node that it leaves")
    private int from;

    @Parameters(index = "2", paramLabel = "TO", description = "Node that it comes to")
    private int to;

    @Override
    int ask(GrapeClient client) {
        client.admin().moveReplica(groupId, from, to);
        boolean done = follow(
                client,
                placement -> ReplicaProgress.votes(placement, groupId, to)
                        && !ReplicaProgress.votes(placement, groupId, from)
                        && ReplicaProgress.isSettled(placement, groupId),
                placement -> ReplicaProgress.isSettled(placement, groupId) ? 0 : 1);
        String instead = " node " + to + " instead of node " + from;
        return done
                ? tell(ExitCode.OK, "group " + groupId + " stands on" + instead)
                : tell(unfinished(), "group " + groupId + " comes to" + instead + "; see: grape node list");
    }
}
