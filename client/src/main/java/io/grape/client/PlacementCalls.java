package io.grape.client;

import io.grape.client.session.ClientCore;
import io.grape.client.session.RequestSlot;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangePlacementEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PlacementQueryEncoder;
import io.grape.codecs.sbe.PlacementReplyDecoder;
import io.grape.codecs.sbe.PlacementWish;
import io.grape.codecs.sbe.WriteReplyDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Asks the leader of group 0 about replicas. Any thread but the polling one. */
final class PlacementCalls {
    private static final int METADATA = 0;
    private static final int NO_GROUP = 0;

    private final ClientCore core;
    private final long timeoutNs;

    PlacementCalls(ClientCore core, long timeoutNs) {
        this.core = core;
        this.timeoutNs = timeoutNs;
    }

    void moveReplica(int groupId, int from, int to) {
        change(PlacementWish.MOVE_REPLICA, groupId, from, to);
    }

    void ofNode(PlacementWish wish, int nodeId, int to) {
        change(wish, NO_GROUP, nodeId, to);
    }

    private void change(PlacementWish wish, int groupId, int from, int to) {
        RequestSlot slot = core.acquire(timeoutNs);
        ChangePlacementEncoder change = new ChangePlacementEncoder()
                .wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder())
                .sessionId(0)
                .correlationId(0)
                .wish(wish)
                .groupId(groupId)
                .fromNodeId(from)
                .toNodeId(to);
        FutureReply<WriteResult> reply = new FutureReply<>(WriteReplyDecoder.TEMPLATE_ID, ReplyDecoder::write);
        core.submit(slot, change.limit(), false, RequestSlot.LEADER, METADATA, reply, timeoutNs);
        GrapeClient.await(reply);
    }

    ReplicaPlacement placement() {
        RequestSlot slot = core.acquire(timeoutNs);
        PlacementQueryEncoder query = new PlacementQueryEncoder()
                .wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder())
                .sessionId(0)
                .correlationId(0);
        FutureReply<ReplicaPlacement> reply =
                new FutureReply<>(PlacementReplyDecoder.TEMPLATE_ID, PlacementCalls::decode);
        core.submit(slot, query.limit(), false, RequestSlot.LEADER, METADATA, reply, timeoutNs);
        return GrapeClient.await(reply);
    }

    private static ReplicaPlacement decode(DirectBuffer buffer, int offset, List<Position> positions) {
        PlacementReplyDecoder reply =
                new PlacementReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        List<ReplicaPlacement.Node> nodes = new ArrayList<>();
        for (PlacementReplyDecoder.NodesDecoder node : reply.nodes()) {
            nodes.add(new ReplicaPlacement.Node(node.nodeId(), node.isDraining() == BooleanType.TRUE));
        }
        Map<Integer, List<ReplicaPlacement.Replica>> replicas = new HashMap<>();
        List<ReplicaPlacement.Group> bare = new ArrayList<>();
        for (PlacementReplyDecoder.GroupsDecoder group : reply.groups()) {
            replicas.put(group.groupId(), new ArrayList<>());
            bare.add(new ReplicaPlacement.Group(
                    group.groupId(),
                    group.home(),
                    phase(group.phase()),
                    group.isPinned() == BooleanType.TRUE,
                    group.shards(),
                    group.configurationIndex(),
                    List.of()));
        }
        for (PlacementReplyDecoder.ReplicasDecoder replica : reply.replicas()) {
            replicas.computeIfAbsent(replica.groupId(), unnamed -> new ArrayList<>())
                    .add(new ReplicaPlacement.Replica(replica.nodeId(), replica.role()));
        }
        return new ReplicaPlacement(
                nodes,
                replicas.getOrDefault(METADATA, List.of()),
                bare.stream()
                        .map(group -> with(group, replicas.getOrDefault(group.groupId(), List.of())))
                        .toList());
    }

    private static ReplicaPlacement.Group with(ReplicaPlacement.Group group, List<ReplicaPlacement.Replica> replicas) {
        return new ReplicaPlacement.Group(
                group.groupId(),
                group.home(),
                group.phase(),
                group.isPinned(),
                group.shards(),
                group.configurationIndex(),
                replicas);
    }

    private static ReplicaPlacement.Phase phase(short code) {
        return switch (code) {
            case 0 -> ReplicaPlacement.Phase.FORMING;
            case 1 -> ReplicaPlacement.Phase.SERVING;
            case 2 -> ReplicaPlacement.Phase.RETIRING;
            case 3 -> ReplicaPlacement.Phase.PARKED;
            case 4 -> ReplicaPlacement.Phase.LOST;
            default -> ReplicaPlacement.Phase.UNKNOWN;
        };
    }
}
