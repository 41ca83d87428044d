package io.grape.client.internal.status;

import io.grape.client.admin.ClusterStatus;
import io.grape.client.admin.ClusterStatus.Group;
import io.grape.client.admin.ClusterStatus.Node;
import io.grape.client.admin.NodeStatus;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardTable;
import io.grape.shards.health.Health;
import io.grape.shards.health.Problem;
import io.grape.shards.health.Problem.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Queries all replicas, and passes their replies, and the absence of replies, to {@link Health}. */
public final class StatusCollector {
    private static final int ELECTION_POLLS = 10;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private StatusCollector() {}

    /** Calls {@code query} with the node id and group id of every replica, and waits for the responses. */
    public static ClusterStatus collect(
            Map<Integer, String> endpoints,
            ShardTable table,
            BiFunction<Integer, Integer, CompletableFuture<NodeStatus>> query) {
        // Only nodes that respond are asked about data groups, so an unreachable node occupies one request slot.
        List<CompletableFuture<Node>> requests = new ArrayList<>();
        new TreeMap<>(endpoints)
                .forEach((nodeId, endpoint) -> requests.add(query.apply(nodeId, RequestRouter.METADATA_GROUP)
                        .handle((status, failure) -> new Node(nodeId, endpoint, status, describe(failure)))));
        List<Node> nodes = requests.stream().map(FutureReply::await).toList();
        List<NodeStatus> reachable =
                nodes.stream().map(Node::status).filter(Objects::nonNull).toList();

        Map<Integer, List<CompletableFuture<NodeStatus>>> replies = new TreeMap<>();
        RequestRouter.dataGroups(table)
                .forEach(groupId -> replies.put(
                        groupId,
                        reachable.stream()
                                .filter(node -> table.isMember(groupId, node.nodeId()))
                                .map(node -> query.apply(node.nodeId(), groupId))
                                .toList()));
        List<Group> groups = new ArrayList<>();
        List<Integer> nodeIds = nodes.stream().map(Node::nodeId).toList();
        groups.add(new Group(RequestRouter.METADATA_GROUP, nodeIds, nodeIds, reachable, 0));
        table.groups().forEach(group -> {
            List<CompletableFuture<NodeStatus>> pending = replies.get(group.groupId());
            if (pending != null) {
                groups.add(new Group(
                        group.groupId(),
                        group.members(),
                        group.voters(),
                        responses(pending),
                        table.shardCountOf(group.groupId())));
            }
        });
        // Nodes balance leaders at any time, and the moment of such a transfer must not look like an outage.
        for (int i = 0; i < ELECTION_POLLS && groups.stream().anyMatch(StatusCollector::isElecting); i++) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            groups.replaceAll(group -> isElecting(group) ? askAgain(group, query) : group);
        }
        return new ClusterStatus(nodes, groups, table.shardCount(), assess(nodes, groups));
    }

    /** Returns whether enough voters responded to elect a leader, but do not all follow one. */
    private static boolean isElecting(Group group) {
        List<NodeStatus> voters = group.voters().stream()
                .map(group::replica)
                .filter(Objects::nonNull)
                .toList();
        int leader = group.leaderNodeId();
        return voters.size() > group.voters().size() / 2
                && (leader < 0 || voters.stream().anyMatch(voter -> voter.leaderNodeId() != leader));
    }

    private static Group askAgain(Group group, BiFunction<Integer, Integer, CompletableFuture<NodeStatus>> query) {
        List<CompletableFuture<NodeStatus>> pending = group.replicas().stream()
                .map(replica -> query.apply(replica.nodeId(), group.groupId()))
                .toList();
        return new Group(group.groupId(), group.members(), group.voters(), responses(pending), group.shards());
    }

    private static List<NodeStatus> responses(List<CompletableFuture<NodeStatus>> pending) {
        return pending.stream()
                .map(reply -> reply.handle((status, failure) -> status).join())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Rethrows a denial, which concerns the caller's key and must not look like an outage. */
    private static String describe(@Nullable Throwable failure) {
        if (failure instanceof GrapeException denial && denial.code() == ErrorCode.FORBIDDEN) {
            throw denial;
        }
        return failure instanceof GrapeException rejection
                ? rejection.code() + ": " + rejection.getMessage()
                : Objects.toString(failure, "");
    }

    private static Health assess(List<Node> nodes, List<Group> groups) {
        List<Problem> problems = new ArrayList<>();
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
        return new Health(groups.stream().map(StatusCollector::describe).toList(), problems);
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
        return new Health.Group(group.groupId(), group.members(), group.voters(), desired, group.leaderNodeId());
    }
}
