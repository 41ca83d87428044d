package io.grape.client;

import io.grape.client.ClusterStatus.Group;
import io.grape.client.ClusterStatus.Node;
import io.grape.shards.health.Health;
import io.grape.shards.health.Problem;
import io.grape.shards.health.Problem.Kind;
import java.util.ArrayList;
import java.util.List;

/** Passes the status replies of all nodes, and the absence of replies, to {@link Health}. */
final class StatusAssessment {
    private StatusAssessment() {}

    static Health of(List<Node> nodes, List<Group> groups, List<Problem> observedByClient) {
        List<Problem> problems = new ArrayList<>(observedByClient);
        List<Problem> unreachable = new ArrayList<>();
        for (Node node : nodes) {
            NodeStatus status = node.status();
            if (status == null) {
                String message = "node " + node.nodeId() + " at " + node.endpoint() + " is unreachable";
                unreachable.add(Problem.of(Kind.UNREACHABLE, node.nodeId(), Problem.ALL, false, message));
            } else {
                problems.addAll(status.problems());
            }
        }
        groups.forEach(group -> group.members().forEach(nodeId -> problems.addAll(problemsOf(group, nodeId))));
        // One reason is enough for a node that is down.
        unreachable.forEach(node -> problems.removeIf(problem -> problem.nodeId() == node.nodeId()));
        problems.addAll(unreachable);
        return new Health(groups.stream().map(StatusAssessment::describe).toList(), problems);
    }

    private static List<Problem> problemsOf(Group group, int nodeId) {
        NodeStatus replica = group.replica(nodeId);
        if (replica == null) {
            return List.of(Problem.ofReplica(Kind.UNREACHABLE, nodeId, group.groupId(), false, "did not respond"));
        }
        int leader = replica.leaderNodeId() == group.leaderNodeId() ? replica.leaderNodeId() : -1;
        return Problem.ofStatus(nodeId, group.groupId(), leader, replica.isParticipating(), replica.corruption());
    }

    private static Health.Group describe(Group group) {
        int desired = group.replicas().stream()
                .mapToInt(NodeStatus::desiredReplicas)
                .max()
                .orElse(0);
        return new Health.Group(group.groupId(), group.members(), desired, group.leaderNodeId());
    }
}
