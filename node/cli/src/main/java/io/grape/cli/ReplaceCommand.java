package io.grape.cli;

import io.grape.client.GrapeClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code grape node replace}: rebuilds the replicas of a permanently failed node on another node. */
@Command(
        name = "replace",
        mixinStandardHelpOptions = true,
        description = {
            "Rebuilds a failed node's replicas on another node and removes the failed node.",
            "Add and start the replacement first. Do not restart the failed node; its id cannot be reused."
        })
final class ReplaceCommand extends ReplicaWish {
    @Parameters(index = "0", paramLabel = "FAILED", description = "Id of the failed node")
    private int down;

    @Parameters(index = "1", paramLabel = "NEW", description = "Id of the replacement node")
    private int with;

    @Override
    int ask(GrapeClient client) {
        client.admin().replace(down, with);
        boolean done = follow(
                client,
                placement -> ReplicaProgress.left(placement, down) == 0,
                placement -> ReplicaProgress.left(placement, down));
        if (!done) {
            return tell(
                    unfinished(),
                    "Replacing node " + down + ". When 'grape node list' shows no replicas on it, run 'grape node remove " + down + "'.");
        }
        client.admin().removeNode(down);
        return ReplicaProgress.awaitLeft(client, down, seconds())
                ? tell(ExitCode.OK, "Replaced node " + down + " with node " + with)
                : tell(ExitCode.UNAVAILABLE, "Node " + down + " hosts no more replicas, but its removal from the metadata group is still pending.");
    }
}
