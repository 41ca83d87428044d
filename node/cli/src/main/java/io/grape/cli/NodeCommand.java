package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.codecs.GrapeException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape node}: lets nodes join and leave, and lists them. */
@Command(
        name = "node",
        mixinStandardHelpOptions = true,
        description = "Lets a node join the cluster or leave it, moves replicas between nodes, and lists the nodes.",
        subcommands = {DrainCommand.class, ReplaceCommand.class, MoveReplicaCommand.class})
final class NodeCommand implements Runnable {
    private static final int LEAVE_SECONDS = 30;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before run
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Name what to do: add, drain, remove, replace, move-replica or list");
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = {
                "Lets a node join: once it has caught up it is given replicas, and a group of its own.",
                "Start it with the first members and itself, marked 'joining: true', in cluster.members."
            })
    int add(
            @Mixin ClientOptions options,
            @Parameters(paramLabel = "ID", description = "A number that no node of the cluster ever had") int nodeId,
            @Parameters(paramLabel = "HOST:PORT", description = "Where it listens") String endpoint) {
        try (GrapeClient client = options.connect()) {
            client.admin().addNode(nodeId, endpoint);
        }
        spec.commandLine().getOut().println("node " + nodeId + " joins at " + endpoint + "; see: grape node list");
        return ExitCode.OK;
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = {
                "Lets a node leave that was drained; stop it afterwards.",
                "With --force it leaves whatever it holds, for a node that does not come back."
            })
    int remove(
            @Mixin ClientOptions options,
            @Parameters(paramLabel = "ID", description = "The node") int nodeId,
            @Option(names = "--force", description = "Even if it holds replicas") boolean force) {
        try (GrapeClient client = options.connect()) {
            if (force) {
                client.admin().forceRemoveNode(nodeId);
            } else {
                ReplicaProgress.requireEmpty(client.admin().placement(), nodeId);
                client.admin().removeNode(nodeId);
            }
            boolean left = ReplicaProgress.awaitLeft(client, nodeId, LEAVE_SECONDS);
            String then = left ? " has left: stop it" : " leaves; stop it once grape node list shows no trace of it";
            spec.commandLine().getOut().println("node " + nodeId + then);
            return left ? ExitCode.OK : ExitCode.UNAVAILABLE;
        }
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Shows on which nodes each group stands, and how far each node is in it.")
    int list(@Mixin ClientOptions options) {
        PrintWriter out = spec.commandLine().getOut();
        int exitCode = ExitCode.OK;
        try (GrapeClient client = options.connect()) {
            ReplicaProgress.print(out, client.admin().placement());
            for (int nodeId : client.memberIds()) {
                try {
                    out.printf(Locale.ROOT, "node %d%n", nodeId);
                    print(out, client.node(nodeId).statusAsync(0).join());
                    for (int groupId : client.groupIds()) {
                        print(out, client.node(nodeId).statusAsync(groupId).join());
                    }
                } catch (GrapeException | CompletionException unreachable) {
                    out.println("  does not answer: " + unreachable.getMessage());
                    exitCode = ExitCode.UNAVAILABLE;
                }
            }
        }
        out.flush();
        return exitCode;
    }

    private static void print(PrintWriter out, NodeStatus status) {
        out.printf(
                Locale.ROOT,
                "  group %d: %s, applied %d of %d, %d points%n",
                status.groupId(),
                status.isLeader() ? "leads" : "follows node " + status.leaderNodeId(),
                status.appliedIndex(),
                status.commitIndex(),
                status.points());
    }
}
