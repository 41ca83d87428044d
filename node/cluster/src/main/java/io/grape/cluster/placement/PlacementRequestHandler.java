package io.grape.cluster.placement;

import io.grape.cluster.AdminRequests;
import io.grape.cluster.PendingAdminRequests;
import io.grape.cluster.PendingAdminRequests.Requester;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataMembershipReconciler;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangePlacementDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PlacementOperation;
import io.grape.codecs.sbe.PlacementReplyEncoder;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.shards.replicas.ReplicaPlanner;
import io.grape.shards.replicas.ReplicaTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.ResponseSender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Handles placement queries and changes on the metadata leader. A change is validated against the applied state,
 * proposed, and acknowledged only after it is applied, so a leader change cannot lose an acknowledged request.
 *
 * <p>Confined to the ingress thread, which also runs the metadata group.
 */
public final class PlacementRequestHandler implements AdminRequests {
    private static final int NO_LEADER = -1;

    private final HostedGroup metadata;
    private final RaftGroup metadataRaft;
    private final ClusterState cluster;
    private final PlacementCommands commands;
    private final PlacementPolicy policy;
    private final JoinRequestHandler joins;
    private final NanoClock clock;
    private final ResponseSender replies;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final ChangePlacementDecoder change = new ChangePlacementDecoder();
    private final PlacementReplyEncoder reply = new PlacementReplyEncoder();
    private final PendingAdminRequests<ReplicaView> pending = new PendingAdminRequests<>();

    /**
     * @param metadata status and applied index of the metadata group
     * @param metadataRaft Raft state of the metadata group, used to read its membership
     * @param cluster applied state of the metadata group
     * @param local proposes to groups that this node leads
     * @param policy this node's placement policy
     * @param joins admits new nodes
     * @param clock monotonic clock
     * @param replies the inbound agent's response sender
     */
    public PlacementRequestHandler(
            HostedGroup metadata,
            RaftGroup metadataRaft,
            ClusterState cluster,
            Proposer local,
            PlacementPolicy policy,
            JoinRequestHandler joins,
            NanoClock clock,
            ResponseSender replies) {
        this.metadata = metadata;
        this.metadataRaft = metadataRaft;
        this.cluster = cluster;
        this.commands = new PlacementCommands(local);
        this.policy = policy;
        this.joins = joins;
        this.clock = clock;
        this.replies = replies;
    }

    @Override
    public ErrorCode queryPlacement(RequestView request) {
        if (!metadata.status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        sendPlacement(request.sessionId(), request.correlationId());
        return ErrorCode.OK;
    }

    @Override
    public ErrorCode join(RequestView request) {
        ErrorCode readiness = checkReadyLeader();
        return readiness == ErrorCode.OK
                ? joins.handle(request, metadata.state().featureVersion(), clock.nanoTime())
                : readiness;
    }

    private ErrorCode checkReadyLeader() {
        if (!metadata.status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        return metadata.isReadyLeader() ? ErrorCode.OK : ErrorCode.BACK_PRESSURE;
    }

    @Override
    public ErrorCode changePlacement(RequestView request) {
        long sessionId = request.sessionId();
        long correlationId = request.correlationId();
        request.decode(change);
        ErrorCode readiness = checkReadyLeader();
        if (readiness != ErrorCode.OK) {
            return readiness;
        }
        ReplicaView view = cluster.replicas();
        int from = change.fromNodeId();
        int to = change.toNodeId();
        String rejection;
        boolean offered;
        Predicate<ReplicaView> isApplied;
        switch (change.operation()) {
            case MOVE_REPLICA -> {
                GroupReplicas group = view.group(change.groupId());
                rejection = validateMove(view, group, from, to);
                if (rejection == null && group != null && !group.isConverged()) {
                    // The client retries until the previous change has finished.
                    return ErrorCode.BACK_PRESSURE;
                }
                ReplicaPlanner.Assignment assignment = group == null ? null : assignmentAfterMove(group, from, to);
                offered = rejection == null && assignment != null && commands.assign(assignment, true);
                isApplied = applied -> assignment != null && isAssigned(applied, assignment);
            }
            case DRAIN_NODE, REPLACE_NODE -> {
                rejection = validateDrain(view, from, to);
                Drain drain = new Drain(from, to, false);
                offered = rejection == null && commands.drain(drain);
                isApplied = applied -> applied.drains().contains(drain);
            }
            case CANCEL_DRAIN -> {
                rejection = view.isDraining(from) ? null : "node " + from + " is not being drained";
                offered = rejection == null && commands.cancelDrain(from);
                isApplied = applied -> !applied.isDraining(from);
            }
            case PARTITION, UNPARTITION -> {
                Layout layout =
                        change.operation() == PlacementOperation.PARTITION ? Layout.PARTITIONED : Layout.FULL_COPIES;
                rejection = policy.keepsGroups(cluster.layout())
                        ? "cluster.groups fixes the number of data groups; restore a backup into a cluster without that setting"
                        : null;
                offered = rejection == null && commands.setLayout(layout);
                isApplied = applied -> applied.layout() == layout;
            }
            default -> {
                return ErrorCode.MALFORMED_MESSAGE;
            }
        }
        if (rejection != null) {
            replies.rejected(sessionId, correlationId, ErrorCode.INVALID_CONFIGURATION, NO_LEADER, rejection);
            return ErrorCode.OK;
        }
        if (!offered) {
            return ErrorCode.BACK_PRESSURE;
        }
        pending.add(
                new Requester(sessionId, correlationId, replies),
                isApplied,
                () -> replies.written(sessionId, correlationId, 0, 1, false),
                clock.nanoTime());
        return ErrorCode.OK;
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        boolean isLeader = metadata.status().isLeader();
        return joins.completePending(isLeader, nowNs) + pending.complete(cluster.replicas(), isLeader, nowNs);
    }

    private static boolean isAssigned(ReplicaView view, ReplicaPlanner.Assignment assignment) {
        GroupReplicas group = view.group(assignment.groupId());
        return group != null && new TreeSet<>(group.desiredVoters()).equals(new TreeSet<>(assignment.nodes()));
    }

    private @Nullable String validateMove(ReplicaView view, @Nullable GroupReplicas group, int from, int to) {
        if (group == null || group.phase() == GroupPhase.LOST) {
            return "data group " + change.groupId() + " does not exist";
        }
        boolean hasSource = from != ReplicaMove.NO_NODE;
        boolean hasDestination = to != ReplicaMove.NO_NODE;
        if (!hasSource && !hasDestination) {
            return "specify a source node, a destination node or both";
        }
        if (hasSource && !group.desiredVoters().contains(from)) {
            return "group " + group.groupId() + " is assigned to nodes " + group.desiredVoters() + ", not to node "
                    + from;
        }
        if (hasDestination && group.desiredVoters().contains(to)) {
            return "group " + group.groupId() + " is already assigned to node " + to;
        }
        if (hasDestination && !canHostReplicas(view, to)) {
            return "node " + to
                    + " is being drained or is not a cluster member; cancel the drain or run ./grape node add " + to;
        }
        if (!hasDestination && group.desiredVoters().size() == 1) {
            return "cannot remove the last replica of group " + group.groupId();
        }
        boolean isFull = !hasSource && group.desiredVoters().size() >= ReplicaTable.MAX_VOTERS;
        return isFull ? "a group can have at most " + ReplicaTable.MAX_VOTERS + " replicas" : null;
    }

    private static ReplicaPlanner.Assignment assignmentAfterMove(GroupReplicas group, int from, int to) {
        List<Integer> nodes = new ArrayList<>(group.desiredVoters());
        nodes.removeIf(node -> node == from);
        if (to != ReplicaMove.NO_NODE) {
            nodes.add(to);
        }
        return new ReplicaPlanner.Assignment(group.groupId(), group.configurationIndex(), nodes);
    }

    private boolean canHostReplicas(ReplicaView view, int nodeId) {
        return cluster.nodes().contains(nodeId) && !view.isDraining(nodeId);
    }

    private @Nullable String validateDrain(ReplicaView view, int from, int to) {
        List<Integer> nodes = cluster.nodes();
        if (!nodes.contains(from)) {
            return "node " + from + " is not a cluster member; the members are " + nodes;
        }
        if (to == from || (to != ReplicaMove.NO_NODE && !canHostReplicas(view, to))) {
            return "node " + to + " cannot replace node " + from
                    + ": the replacement must be another cluster member that is not being drained";
        }
        if (to != ReplicaMove.NO_NODE) {
            return null;
        }
        List<Integer> unreachable = policy.unreachableNodes(metadataRaft, nodes, clock.nanoTime());
        ReplicaPlanner plan = policy.plan(view, nodes, unreachable, cluster.registry());
        List<Integer> unplaceable = plan.unplaceableGroups(from);
        return unplaceable.isEmpty()
                ? null
                : "no other node can host a replica of groups " + unplaceable
                        + ": add a node first, or lower cluster.replicas"
                        + (unreachable.isEmpty() ? "" : "; unreachable nodes: " + unreachable);
    }

    private void sendPlacement(long sessionId, long correlationId) {
        ReplicaView view = policy.plannedView(metadataRaft, cluster, clock.nanoTime());
        List<Integer> clusterNodes = cluster.nodes();
        Map<Integer, ReplicaRole> metadataRoles = MetadataMembershipReconciler.roles(metadataRaft, clusterNodes);
        TreeSet<Integer> nodes = new TreeSet<>(clusterNodes);
        // List a removed node until it has left the metadata group, because it must keep running until then.
        nodes.addAll(metadataRoles.keySet());
        reply.wrapAndApplyHeader(buffer, 0, replyHeader)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .layout((short) view.layout().code());
        PlacementReplyEncoder.NodesEncoder nodesEncoder = reply.nodesCount(nodes.size());
        for (int nodeId : nodes) {
            nodesEncoder
                    .next()
                    .nodeId(nodeId)
                    .isDraining(view.isDraining(nodeId) ? BooleanType.TRUE : BooleanType.FALSE);
        }
        ShardTable table = cluster.table();
        PlacementReplyEncoder.GroupsEncoder groupsEncoder =
                reply.groupsCount(view.groups().size());
        int replicas = metadataRoles.size();
        for (GroupReplicas group : view.groups()) {
            replicas += roles(group).size();
            groupsEncoder
                    .next()
                    .groupId(group.groupId())
                    .home(group.homeNodeId())
                    .phase((short) group.phase().code())
                    .isPinned(group.isPinned() ? BooleanType.TRUE : BooleanType.FALSE)
                    .shards(table.shardCountOf(group.groupId()))
                    .configurationIndex(group.configurationIndex());
        }
        PlacementReplyEncoder.ReplicasEncoder replicasEncoder = reply.replicasCount(replicas);
        encode(replicasEncoder, HostedGroups.METADATA, metadataRoles);
        view.groups().forEach(group -> encode(replicasEncoder, group.groupId(), roles(group)));
        replies.send(sessionId, buffer, MessageHeaderEncoder.ENCODED_LENGTH + reply.encodedLength());
    }

    private static void encode(
            PlacementReplyEncoder.ReplicasEncoder encoder, int groupId, Map<Integer, ReplicaRole> roles) {
        roles.forEach(
                (nodeId, role) -> encoder.next().groupId(groupId).nodeId(nodeId).role(role));
    }

    private static Map<Integer, ReplicaRole> roles(GroupReplicas group) {
        Map<Integer, ReplicaRole> roles = new TreeMap<>();
        group.desiredVoters().forEach(node -> roles.put(node, ReplicaRole.WANTED));
        group.desiredNonVoters().forEach(node -> roles.put(node, ReplicaRole.WANTED));
        group.learners().forEach(node -> roles.put(node, ReplicaRole.LEARNER));
        group.nonVoters().stream()
                .filter(node -> !group.desiredVoters().contains(node))
                .forEach(node ->
                        roles.put(node, group.isAssignedTo(node) ? ReplicaRole.NON_VOTER : ReplicaRole.LEAVING));
        group.voters()
                .forEach(node -> roles.put(
                        node, group.desiredVoters().contains(node) ? ReplicaRole.VOTER : ReplicaRole.LEAVING));
        return roles;
    }
}
