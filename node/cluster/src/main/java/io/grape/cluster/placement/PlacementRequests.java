package io.grape.cluster.placement;

import io.grape.cluster.AdminRequests;
import io.grape.cluster.AwaitedWishes.Asker;
import io.grape.cluster.AwaitedWishes;
import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MemberKeeper;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangePlacementDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PlacementReplyEncoder;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.PlacementPlan;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.shards.replicas.ReplicaTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.ResponseSender;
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
 * <p>Confined to the pipeline thread, which also runs the inbound agent.
 */
public final class PlacementRequests implements AdminRequests {
    private static final int NO_LEADER = -1;

    private final HostedGroup metadata;
    private final RaftGroup members;
    private final ClusterState cluster;
    private final PlacementCommands commands;
    private final PlacementRules rules;
    private final NanoClock clock;
    private final ResponseSender replies;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final ChangePlacementDecoder change = new ChangePlacementDecoder();
    private final PlacementReplyEncoder reply = new PlacementReplyEncoder();
    private final AwaitedWishes<ReplicaView> asked = new AwaitedWishes<>();

    /**
     * @param metadata status and applied index of the metadata group
     * @param members Raft state of the metadata group, used to read its membership
     * @param cluster applied state of the metadata group
     * @param local proposes to groups that this node leads
     * @param rules this node's placement policy
     * @param clock monotonic clock
     * @param replies the inbound agent's response sender
     */
    public PlacementRequests(
            HostedGroup metadata,
            RaftGroup members,
            ClusterState cluster,
            Proposals local,
            PlacementRules rules,
            NanoClock clock,
            ResponseSender replies) {
        this.metadata = metadata;
        this.members = members;
        this.cluster = cluster;
        this.commands = new PlacementCommands(local);
        this.rules = rules;
        this.clock = clock;
        this.replies = replies;
    }

    @Override
    public ErrorCode queryPlacement(RequestView request) {
        if (!metadata.status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        answer(request.sessionId(), request.correlationId());
        return ErrorCode.OK;
    }

    @Override
    public ErrorCode changePlacement(RequestView request) {
        long sessionId = request.sessionId();
        long correlationId = request.correlationId();
        request.decode(change);
        if (!metadata.status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        if (metadata.appliedIndex().getAsLong() < metadata.status().readyIndex()) {
            return ErrorCode.BACK_PRESSURE;
        }
        ReplicaView view = cluster.replicas();
        int from = change.fromNodeId();
        int to = change.toNodeId();
        String objection;
        boolean offered;
        Predicate<ReplicaView> isDone;
        switch (change.wish()) {
            case MOVE_REPLICA -> {
                GroupReplicas group = view.of(change.groupId());
                objection = againstMove(view, group, from, to);
                if (objection == null && group != null && !group.isSettled()) {
                    // The client retries until the previous change has finished.
                    return ErrorCode.BACK_PRESSURE;
                }
                PlacementPlan.Want want = group == null ? null : moved(group, from, to);
                offered = objection == null && want != null && commands.want(want, true);
                isDone = now -> want != null && isWanted(now, want);
            }
            case DRAIN_NODE, REPLACE_NODE -> {
                objection = againstDrain(view, from, to);
                Drain drain = new Drain(from, to, false);
                offered = objection == null && commands.drain(drain);
                isDone = now -> now.drains().contains(drain);
            }
            case CANCEL_DRAIN -> {
                objection = view.isDraining(from) ? null : "node " + from + " is not being drained";
                offered = objection == null && commands.cancelDrain(from);
                isDone = now -> !now.isDraining(from);
            }
            default -> {
                return ErrorCode.MALFORMED_MESSAGE;
            }
        }
        if (objection != null) {
            replies.refused(sessionId, correlationId, ErrorCode.INVALID_CONFIGURATION, NO_LEADER, objection);
            return ErrorCode.OK;
        }
        if (!offered) {
            return ErrorCode.BACK_PRESSURE;
        }
        asked.add(
                new Asker(sessionId, correlationId, replies),
                isDone,
                () -> replies.written(sessionId, correlationId, 0, 1, false),
                clock.nanoTime());
        return ErrorCode.OK;
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        return asked.isEmpty()
                ? 0
                : asked.answer(cluster.replicas(), metadata.status().isLeader(), nowNs);
    }

    private static boolean isWanted(ReplicaView view, PlacementPlan.Want want) {
        GroupReplicas group = view.of(want.groupId());
        return group != null && new TreeSet<>(group.wanted()).equals(new TreeSet<>(want.nodes()));
    }

    private @Nullable String againstMove(ReplicaView view, @Nullable GroupReplicas group, int from, int to) {
        if (group == null || group.phase() == GroupPhase.LOST) {
            return "data group " + change.groupId() + " does not exist";
        }
        boolean leaves = from != ReplicaMove.NOBODY;
        boolean comes = to != ReplicaMove.NOBODY;
        if (!leaves && !comes) {
            return "specify a source node, a destination node or both";
        }
        if (leaves && !group.wanted().contains(from)) {
            return "group " + group.groupId() + " is assigned to nodes " + group.wanted() + ", not to node " + from;
        }
        if (comes && group.wanted().contains(to)) {
            return "group " + group.groupId() + " is already assigned to node " + to;
        }
        if (comes && !mayHold(view, to)) {
            return "node " + to + " is being drained or is not a cluster member; cancel the drain or run ./grape node add " + to;
        }
        if (!comes && group.wanted().size() == 1) {
            return "cannot remove the last replica of group " + group.groupId();
        }
        boolean isFull = !leaves && group.wanted().size() >= ReplicaTable.MAX_VOTERS;
        return isFull ? "a group can have at most " + ReplicaTable.MAX_VOTERS + " replicas" : null;
    }

    private static PlacementPlan.Want moved(GroupReplicas group, int from, int to) {
        List<Integer> nodes = new ArrayList<>(group.wanted());
        nodes.removeIf(node -> node == from);
        if (to != ReplicaMove.NOBODY) {
            nodes.add(to);
        }
        return new PlacementPlan.Want(group.groupId(), group.configurationIndex(), nodes);
    }

    private boolean mayHold(ReplicaView view, int nodeId) {
        return cluster.nodes().contains(nodeId) && !view.isDraining(nodeId);
    }

    private @Nullable String againstDrain(ReplicaView view, int from, int to) {
        List<Integer> nodes = cluster.nodes();
        if (!nodes.contains(from)) {
            return "node " + from + " is not a cluster member; the members are " + nodes;
        }
        if (to == from || (to != ReplicaMove.NOBODY && !mayHold(view, to))) {
            return "node " + to + " cannot replace node " + from + ": the replacement must be another cluster member that is not being drained";
        }
        if (to != ReplicaMove.NOBODY) {
            return null;
        }
        List<Integer> silent = rules.silent(members, nodes, clock.nanoTime());
        PlacementPlan plan = rules.plan(view, nodes, silent);
        List<Integer> stuck = plan.groupsWithoutPlace(from);
        return stuck.isEmpty()
                ? null
                : "no other node can host a replica of groups " + stuck + ": add a node first, or lower cluster.replicas" + (silent.isEmpty() ? "" : "; unreachable nodes: " + silent);
    }

    private void answer(long sessionId, long correlationId) {
        ReplicaView view = cluster.replicas();
        List<Integer> stay = cluster.nodes();
        Map<Integer, ReplicaRole> ofMetadata = MemberKeeper.roles(members, stay);
        TreeSet<Integer> nodes = new TreeSet<>(stay);
        // List a removed node until it has left the metadata group, because it must keep running until then.
        nodes.addAll(ofMetadata.keySet());
        reply.wrapAndApplyHeader(buffer, 0, replyHeader).sessionId(sessionId).correlationId(correlationId);
        PlacementReplyEncoder.NodesEncoder eachNode = reply.nodesCount(nodes.size());
        for (int nodeId : nodes) {
            eachNode.next().nodeId(nodeId).isDraining(view.isDraining(nodeId) ? BooleanType.TRUE : BooleanType.FALSE);
        }
        int[] shards = shards(view);
        PlacementReplyEncoder.GroupsEncoder eachGroup =
                reply.groupsCount(view.groups().size());
        int replicas = ofMetadata.size();
        for (int i = 0; i < shards.length; i++) {
            GroupReplicas group = view.groups().get(i);
            replicas += roles(group).size();
            eachGroup
                    .next()
                    .groupId(group.groupId())
                    .home(group.home())
                    .phase((short) group.phase().code())
                    .isPinned(group.isPinned() ? BooleanType.TRUE : BooleanType.FALSE)
                    .shards(shards[i])
                    .configurationIndex(group.configurationIndex());
        }
        PlacementReplyEncoder.ReplicasEncoder eachReplica = reply.replicasCount(replicas);
        encode(eachReplica, HostedGroups.METADATA, ofMetadata);
        view.groups().forEach(group -> encode(eachReplica, group.groupId(), roles(group)));
        replies.send(sessionId, buffer, MessageHeaderEncoder.ENCODED_LENGTH + reply.encodedLength());
    }

    private static void encode(
            PlacementReplyEncoder.ReplicasEncoder each, int groupId, Map<Integer, ReplicaRole> roles) {
        roles.forEach(
                (nodeId, role) -> each.next().groupId(groupId).nodeId(nodeId).role(role));
    }

    private int[] shards(ReplicaView view) {
        ShardTable table = cluster.table();
        int[] shards = new int[view.groups().size()];
        for (int shard = 0; shard < table.shardCount(); shard++) {
            for (int i = 0; i < shards.length; i++) {
                shards[i] += view.groups().get(i).groupId() == table.groupOf(shard) ? 1 : 0;
            }
        }
        return shards;
    }

    private static Map<Integer, ReplicaRole> roles(GroupReplicas group) {
        TreeSet<Integer> all = new TreeSet<>(group.wanted());
        all.addAll(group.voters());
        all.addAll(group.learners());
        Map<Integer, ReplicaRole> roles = new TreeMap<>();
        for (int nodeId : all) {
            boolean votes = group.voters().contains(nodeId);
            ReplicaRole absent = group.learners().contains(nodeId) ? ReplicaRole.LEARNER : ReplicaRole.WANTED;
            ReplicaRole present = group.wanted().contains(nodeId) ? ReplicaRole.VOTER : ReplicaRole.LEAVING;
            roles.put(nodeId, votes ? present : absent);
        }
        return roles;
    }
}
