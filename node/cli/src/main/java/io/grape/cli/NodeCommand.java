package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.codecs.GrapeException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code grape node}: adds, removes and lists cluster nodes. */
@Command(
        name = "node",
        description = "Manages cluster membership and replica placement.",
        subcommands = {RemoveNodeCommand.class, DrainCommand.class, ReplaceCommand.class, MoveReplicaCommand.class},
        footer = {"  grape node list", "  grape node add 4 10.0.0.4:9410"})
final class NodeCommand extends BaseCommand implements Runnable {

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Missing subcommand: add, drain, remove, replace, move-replica or list");
    }

    @Command(
            description = {
                "Adds a node under a given id. Not needed with 'grape serve --join'.",
                "In the new node's cluster.members, list the initial members and the node itself with 'joining: true'. "
                        + "Once it has caught up, it is assigned replicas."
            },
            footer = "  grape node add 4 10.0.0.4:9410 --endpoints 10.0.0.1:9410")
    int add(
            @Mixin ClientOptions options,
            @Parameters(paramLabel = "ID", description = "Id of the new node; ids cannot be reused") int nodeId,
            @Parameters(paramLabel = "HOST:PORT", description = "Address that the new node listens on")
                    String endpoint) {
        try (GrapeClient client = options.connect()) {
            client.admin().addNode(nodeId, endpoint);
        }
        out().println("Node " + nodeId + " is joining at " + endpoint + ". Check progress with 'grape node list'.");
        return ExitCode.OK;
    }

    @Command(
            description = "Lists replica placement and each node's replication progress.",
            footer = "  grape node list --endpoints 10.0.0.1:9410")
    int list(@Mixin ClientOptions options) {
        PrintWriter out = out();
        int exitCode = ExitCode.OK;
        try (GrapeClient client = options.connect()) {
            ReplicaProgress.print(out, client.admin().placement());
            for (int nodeId : client.memberIds()) {
                try {
                    out.printf(Locale.ROOT, "node %d%n", nodeId);
                    print(out, client.node(nodeId).statusAsync(0).join());
                    for (int groupId : client.groupIds()) {
                        if (client.shards().table().isMember(groupId, nodeId)) {
                            print(out, client.node(nodeId).statusAsync(groupId).join());
                        }
                    }
                } catch (GrapeException | CompletionException unreachable) {
                    out.println("  unreachable: " + unreachable.getMessage());
                    exitCode = ExitCode.UNAVAILABLE;
                }
            }
        }
        return exitCode;
    }

    private static void print(PrintWriter out, NodeStatus status) {
        out.printf(
                Locale.ROOT,
                "  group %d: %s, applied %d of %d, %s%n",
                status.groupId(),
                status.isLeader() ? "leader" : "follower of node " + status.leaderNodeId(),
                status.appliedIndex(),
                status.commitIndex(),
                status.groupId() == 0 ? "metadata" : status.points() + " points");
    }
}
