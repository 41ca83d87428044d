package io.grape.cli;

import io.grape.client.GrapeClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code grape node replace}: another node takes over everything of a node that stays down. */
@Command(
        name = "replace",
        mixinStandardHelpOptions = true,
        description = {
            "Moves all replicas of a node that is down to another one, without help of the first, and removes it.",
            "Add the other node first, and start it. The first must not come back: its number is never used again."
        })
final class ReplaceCommand extends ReplicaWish {
    @Parameters(index = "0", paramLabel = "DOWN", description = "The node that is down")
    private int down;

    @Parameters(index = "1", paramLabel = "NEW", description = "The node that takes its place")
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
                    "node " + down + " is being replaced; once grape node list shows no replica of it:"
                            + " grape node remove " + down);
        }
        client.admin().removeNode(down);
        return ReplicaProgress.awaitLeft(client, down, seconds())
                ? tell(ExitCode.OK, "node " + with + " has taken the place of node " + down + ", which is removed")
                : tell(ExitCode.UNAVAILABLE, "node " + down + " holds no replica and has yet to leave group 0");
    }
}
