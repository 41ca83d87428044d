package io.grape.client;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CollectionsReplyDecoder;
import io.grape.codecs.sbe.JoinReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PlacementReplyDecoder;
import io.grape.codecs.sbe.RebalanceReplyDecoder;
import io.grape.codecs.sbe.SearchBatchReplyDecoder;
import io.grape.codecs.sbe.StatusReplyDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.model.log.LogDecoder;
import io.grape.shards.health.Problem;
import io.grape.shards.health.ProblemCodec;
import io.grape.shards.rebalance.MoveState;
import io.grape.shards.rebalance.RebalanceState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.agrona.DirectBuffer;

/** Decodes validated reply frames into result objects. Each {@code offset} is that of the frame's message header. */
final class ReplyDecoder {
    private ReplyDecoder() {}

    static WriteResult write(DirectBuffer buffer, int offset, List<Position> positions) {
        WriteReplyDecoder reply =
                new WriteReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        Position position = new Position(reply.groupId(), reply.index());
        return new WriteResult(
                position,
                reply.changed(),
                reply.replaced(),
                reply.duplicate() == BooleanType.TRUE,
                positions.isEmpty() ? List.of(position) : positions);
    }

    static SearchResult search(DirectBuffer buffer, int offset, List<Position> positions) {
        HitCursor hits = new HitCursor().wrap(buffer, offset);
        List<SearchHit> list = new ArrayList<>(hits.count());
        while (hits.next()) {
            list.add(new SearchHit(hits.idHigh(), hits.id(), hits.score(), hits.version()));
        }
        Position position = new Position(hits.groupId(), hits.index());
        return new SearchResult(
                list,
                position,
                hits.scanned(),
                positions.isEmpty() ? List.of(position) : positions,
                hits.exact(),
                hits.ef());
    }

    static GetResult get(DirectBuffer buffer, int offset, List<Position> positions) {
        PointCursor points = new PointCursor().wrap(buffer, offset);
        List<StoredPoint> list = new ArrayList<>(points.count());
        while (points.next()) {
            boolean hasVector = points.isPresent() && points.dimension() > 0;
            float[] vector = null;
            byte[] payload = null;
            if (hasVector) {
                vector = new float[points.dimension()];
                points.copyVector(vector);
            }
            if (points.payloadLength() > 0) {
                payload = new byte[points.payloadLength()];
                points.copyPayload(payload);
            }
            list.add(new StoredPoint(points.idHigh(), points.id(), points.version(), vector, payload));
        }
        Position position = new Position(points.groupId(), points.index());
        return new GetResult(list, position, positions.isEmpty() ? List.of(position) : positions);
    }

    static CatalogClient.Listing collections(DirectBuffer buffer, int offset, List<Position> positions) {
        CollectionsReplyDecoder reply =
                new CollectionsReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        List<CollectionInfo> list = new ArrayList<>();
        CollectionsReplyDecoder.CollectionsDecoder entry = reply.collections();
        while (entry.hasNext()) {
            entry.next();
            byte[] json = new byte[entry.definitionLength()];
            entry.getDefinition(json, 0, json.length);
            list.add(new CollectionInfo(
                    LogDecoder.definition(json), entry.points(), entry.unindexedVectors(), entry.unindexedPayloads()));
        }
        return new CatalogClient.Listing(List.copyOf(list), reply.revision(), reply.minRevision());
    }

    static Rebalance rebalance(DirectBuffer buffer, int offset, List<Position> positions) {
        RebalanceReplyDecoder reply =
                new RebalanceReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        long runId = reply.runId();
        boolean isRunning = reply.running() == 1;
        boolean isPaused = reply.paused() == 1;
        boolean isAutomatic = reply.automatic() == 1;
        int underReplicated = reply.underReplicated();
        int maxConcurrent = reply.maxConcurrent();
        long etaMs = reply.etaMs();
        List<Rebalance.Move> moves = new ArrayList<>();
        for (RebalanceReplyDecoder.MovesDecoder move : reply.moves()) {
            moves.add(new Rebalance.Move(
                    move.shard(),
                    move.source(),
                    move.destination(),
                    RebalanceState.reasonOf(move.reason()),
                    MoveState.of(move.state()),
                    move.bytes(),
                    move.bytesDone()));
        }
        return new Rebalance(
                runId, isRunning, isPaused, isAutomatic, underReplicated, maxConcurrent, etaMs, moves, reply.text());
    }

    static Optional<String> clusterUid(DirectBuffer buffer, int offset, List<Position> positions) {
        long uid = new StatusReplyDecoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                .clusterUid();
        // The reply of an older node lacks the field, which then decodes as a negative number.
        return uid > 0 ? Optional.of(HexFormat.of().toHexDigits(uid)) : Optional.empty();
    }

    static NodeStatus status(DirectBuffer buffer, int offset, List<Position> positions) {
        StatusReplyDecoder reply =
                new StatusReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        return new NodeStatus(
                reply.nodeId(),
                reply.groupId(),
                reply.leaderNodeId(),
                reply.term(),
                reply.lastIndex(),
                reply.durableIndex(),
                reply.commitIndex(),
                reply.appliedIndex(),
                reply.stateHash(),
                reply.points(),
                reply.processId(),
                reply.isParticipating() != BooleanType.FALSE,
                reply.syncPolicy(),
                reply.dataDirectory(),
                reply.version(),
                reply.corruption(),
                reply.desiredReplicas(),
                reply.activeFeatureVersion(),
                reply.supportedFeatureVersion(),
                problems(reply));
    }

    private static List<Problem> problems(StatusReplyDecoder reply) {
        byte[] bytes = new byte[reply.problemsLength()];
        reply.getProblems(bytes, 0, bytes.length);
        return ProblemCodec.decode(bytes);
    }

    static List<SearchResult> searchBatch(DirectBuffer buffer, int offset, List<Position> positions) {
        List<SearchResult> results = searchBatchPart(buffer, offset, positions);
        for (DirectBuffer part = ReplyPart.next(buffer); part != null; part = ReplyPart.next(part)) {
            results.addAll(searchBatchPart(part, 0, positions));
        }
        return results;
    }

    private static List<SearchResult> searchBatchPart(DirectBuffer buffer, int offset, List<Position> positions) {
        SearchBatchReplyDecoder reply =
                new SearchBatchReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        List<Position> sorted = sortByGroup(positions);
        SearchBatchReplyDecoder.QueriesDecoder queries = reply.queries();
        int[] counts = new int[queries.count()];
        long[] scanned = new long[counts.length];
        boolean[] exact = new boolean[counts.length];
        int[] ef = new int[counts.length];
        for (int i = 0; i < counts.length; i++) {
            queries.next();
            counts[i] = queries.hitCount();
            scanned[i] = queries.scanned();
            exact[i] = queries.exact() == 1;
            ef[i] = queries.ef();
        }
        SearchBatchReplyDecoder.HitsDecoder hits = reply.hits();
        List<SearchResult> results = new ArrayList<>(counts.length);
        for (int i = 0; i < counts.length; i++) {
            List<SearchHit> list = new ArrayList<>(Math.clamp(counts[i], 0, hits.count()));
            for (int hit = 0; hit < counts[i]; hit++) {
                hits.next();
                list.add(new SearchHit(hits.id().high(), hits.id().low(), hits.score(), hits.version()));
            }
            results.add(new SearchResult(list, sorted.getLast(), scanned[i], sorted, exact[i], ef[i]));
        }
        return results;
    }

    private static List<Position> sortByGroup(List<Position> positions) {
        return positions.stream()
                .sorted(Comparator.comparingInt(Position::groupId))
                .toList();
    }

    static ReplicaPlacement placement(DirectBuffer buffer, int offset, List<Position> positions) {
        PlacementReplyDecoder reply =
                new PlacementReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        List<ReplicaPlacement.Node> nodes = new ArrayList<>();
        for (PlacementReplyDecoder.NodesDecoder node : reply.nodes()) {
            nodes.add(new ReplicaPlacement.Node(node.nodeId(), node.isDraining() == BooleanType.TRUE));
        }
        Map<Integer, List<ReplicaPlacement.Replica>> replicas = new HashMap<>();
        List<ReplicaPlacement.Group> groupsWithoutReplicas = new ArrayList<>();
        for (PlacementReplyDecoder.GroupsDecoder group : reply.groups()) {
            replicas.put(group.groupId(), new ArrayList<>());
            groupsWithoutReplicas.add(new ReplicaPlacement.Group(
                    group.groupId(),
                    group.home(),
                    phase(group.phase()),
                    group.isPinned() == BooleanType.TRUE,
                    group.shards(),
                    group.configurationIndex(),
                    List.of()));
        }
        for (PlacementReplyDecoder.ReplicasDecoder replica : reply.replicas()) {
            replicas.computeIfAbsent(replica.groupId(), ignored -> new ArrayList<>())
                    .add(new ReplicaPlacement.Replica(replica.nodeId(), replica.role()));
        }
        return new ReplicaPlacement(
                nodes,
                replicas.getOrDefault(RequestRouter.METADATA_GROUP, List.of()),
                groupsWithoutReplicas.stream()
                        .map(group -> withReplicas(group, replicas.getOrDefault(group.groupId(), List.of())))
                        .toList());
    }

    private static ReplicaPlacement.Group withReplicas(
            ReplicaPlacement.Group group, List<ReplicaPlacement.Replica> replicas) {
        return new ReplicaPlacement.Group(
                group.groupId(),
                group.homeNodeId(),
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

    static String joined(DirectBuffer buffer, int offset, List<Position> positions) {
        return new JoinReplyDecoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                .configuration();
    }
}
