package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ReplicaRole;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code grape node remove}: drains a node and removes it from the cluster. */
@Command(
        name = "remove",
        description = {
            "Moves a node's data to the other nodes and removes it from the cluster.",
            "Stop the node afterwards. If this command is interrupted, the data keeps moving; run it again to finish."
        },
        footer = "  grape node remove 4")
final class RemoveNodeCommand extends ReplicaPlacementCommand {
    @Parameters(paramLabel = "ID", description = "Id of the node to remove")
    private int nodeId;

    @Option(names = "--force", description = "Remove the node even if no other node can take over its replicas")
    private boolean force;

    @Override
    int execute(GrapeClient client) {
        ReplicaPlacement placement = client.admin().placement();
        List<Integer> members =
                placement.nodes().stream().map(ReplicaPlacement.Node::nodeId).toList();
        if (members.equals(List.of(nodeId)) || (!force && !members.contains(nodeId))) {
            String problem = members.contains(nodeId)
                    ? " is the last node and cannot be removed"
                    : " is not a cluster member; the members are " + members;
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "node " + nodeId + problem);
        }
        boolean isLeaving = placement.metadata().contains(new ReplicaPlacement.Replica(nodeId, ReplicaRole.LEAVING));
        if (force || isLeaving) {
            client.admin().forceRemoveNode(nodeId);
        } else if (othersHoldEverything(client, placement)) {
            report(
                    ExitCode.OK,
                    "Warning: the number of copies of the data drops from " + members.size() + " to "
                            + (members.size() - 1) + ".");
            client.admin().forceRemoveNode(nodeId);
        } else {
            client.admin().drain(nodeId);
            if (!awaitDrained(client, nodeId)) {
                return report(
                        incompleteExitCode(),
                        "Node " + nodeId + " is still draining. Run this command again to remove it. Remaining groups:"
                                + ReplicaProgress.describePendingGroups(
                                        client.admin().placement(), nodeId));
            }
            client.admin().removeNode(nodeId);
        }
        return ReplicaProgress.awaitRemoved(client, nodeId, waitSeconds())
                ? report(ExitCode.OK, "Node " + nodeId + " was removed and can now be stopped.")
                : report(
                        incompleteExitCode(),
                        "Node " + nodeId
                                + " is still being removed. Stop it once it no longer appears in 'grape node list'.");
    }

    /** If every node votes in every group, there is nothing to drain, and the replication factor becomes the node count. */
    private boolean othersHoldEverything(GrapeClient client, ReplicaPlacement placement) {
        return placement.isSettled()
                && placement.groups().stream()
                        .allMatch(group -> group.shards() == 0
                                || placement.nodes().stream()
                                        .allMatch(node ->
                                                ReplicaProgress.isVoter(placement, group.groupId(), node.nodeId())))
                && client.admin().status().nodes().stream()
                        .allMatch(node -> node.nodeId() == nodeId || node.status() != null);
    }
}
