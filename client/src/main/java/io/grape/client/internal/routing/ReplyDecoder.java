package io.grape.client.internal.routing;

import io.grape.client.admin.NodeStatus;
import io.grape.client.admin.Rebalance;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CollectionsReplyDecoder;
import io.grape.codecs.sbe.CollectionsReplyDecoder.CollectionsDecoder;
import io.grape.codecs.sbe.EmbedReplyDecoder;
import io.grape.codecs.sbe.JoinReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PlacementReplyDecoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import io.grape.codecs.sbe.RebalanceReplyDecoder;
import io.grape.codecs.sbe.StatusReplyDecoder;
import io.grape.codecs.sbe.UpdateReplyDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.model.json.CatalogCodec;
import io.grape.model.json.RecallCodec;
import io.grape.model.log.LogDecoder;
import io.grape.shards.health.Capacity;
import io.grape.shards.health.Problem;
import io.grape.shards.health.ProblemCodec;
import io.grape.shards.rebalance.MoveState;
import io.grape.shards.rebalance.RebalanceState;
import io.grape.shards.replicas.Layout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.agrona.DirectBuffer;

/** Decodes validated reply frames into result objects. Each {@code offset} is that of the frame's message header. */
public final class ReplyDecoder {
    private ReplyDecoder() {}

    /** Collections at the metadata group's revision, and the lowest revision of any group. */
    public record Listing(List<CollectionInfo> collections, long revision, long minRevision) {}

    /** Returns the decoder for the reply to a write. */
    static FutureReply.Decoder<WriteResult> forWrite(Operation operation) {
        return switch (operation) {
            case UPDATE -> ReplyDecoder::update;
            case UPSERT -> ReplyDecoder::upsert;
            default -> ReplyDecoder::write;
        };
    }

    public static WriteResult write(DirectBuffer buffer, int offset, List<Position> positions) {
        var reply = new WriteReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        List<Position> parts = positions.isEmpty() ? List.of(new Position(reply.groupId(), reply.index())) : positions;
        var result =
                new WriteResult(reply.changed(), 0, reply.replaced(), reply.duplicate() == BooleanType.TRUE, parts);
        // After a migration, a group may have committed several parts. The sum keeps its last position.
        return parts.size() == 1 ? result : WriteResult.EMPTY.plus(result);
    }

    public static WriteResult upsert(DirectBuffer buffer, int offset, List<Position> positions) {
        WriteResult write = write(buffer, offset, positions);
        long inserted = write.changed() - write.replaced();
        return new WriteResult(write.changed(), inserted, write.replaced(), write.duplicate(), write.positions());
    }

    static WriteResult update(DirectBuffer buffer, int offset, List<Position> positions) {
        var reply = new UpdateReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        Position position = new Position(reply.groupId(), reply.index());
        return new WriteResult(reply.changed(), reply.inserted(), reply.replaced(), false, List.of(position));
    }

    public static Listing collections(DirectBuffer buffer, int offset, List<Position> positions) {
        var reply = new CollectionsReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        // The automatic indexes, the recall and the caller's keys follow the collections.
        reply.collections().forEach(CollectionsDecoder::sbeSkip);
        var automatic = CatalogCodec.decodeAutomaticIndexes(reply.automaticIndexes());
        var recall = RecallCodec.decodeById(reply.recall());
        var callerKeys = CatalogCodec.decodeCallerKeys(reply.callerKeys());
        List<CollectionInfo> list = new ArrayList<>();
        for (CollectionsDecoder entry : reply.sbeRewind().collections()) {
            byte[] json = new byte[entry.definitionLength()];
            entry.getDefinition(json, 0, json.length);
            list.add(new CollectionInfo(
                    LogDecoder.definition(json),
                    entry.points(),
                    entry.unindexedVectors(),
                    entry.unindexedPayloads(),
                    automatic.getOrDefault(entry.collectionId(), List.of()),
                    entry.bytes(),
                    recall.getOrDefault(entry.collectionId(), List.of()),
                    callerKeys.getOrDefault(entry.collectionId(), List.of())));
        }
        return new Listing(List.copyOf(list), reply.revision(), reply.minRevision());
    }

    /** Returns a decoder for one count in a data group's listing. It gives 0 if the collection is not listed. */
    public static FutureReply.Decoder<Long> countOf(
            CollectionInfo collection, ToLongFunction<CollectionsDecoder> count) {
        return (buffer, offset, positions) -> {
            var reply = new CollectionsReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            for (CollectionsDecoder entry : reply.collections()) {
                if (entry.collectionId() == collection.id()) {
                    return count.applyAsLong(entry);
                }
                entry.skipDefinition();
            }
            return 0L;
        };
    }

    public static Rebalance rebalance(DirectBuffer buffer, int offset, List<Position> positions) {
        var reply = new RebalanceReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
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
        String text = reply.text();
        byte[] bitmap = new byte[reply.oversizedShardsLength()];
        reply.getOversizedShards(bitmap, 0, bitmap.length);
        List<Integer> oversized = BitSet.valueOf(bitmap).stream().boxed().toList();
        return new Rebalance(
                runId, isRunning, isPaused, isAutomatic, underReplicated, maxConcurrent, etaMs, moves, text, oversized);
    }

    public static Optional<String> clusterUid(DirectBuffer buffer, int offset, List<Position> positions) {
        long uid = new StatusReplyDecoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                .clusterUid();
        return uid > 0 ? Optional.of(HexFormat.of().toHexDigits(uid)) : Optional.empty();
    }

    public static NodeStatus status(DirectBuffer buffer, int offset, List<Position> positions) {
        var reply = new StatusReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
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
                reply.lastBackupMs(),
                Layout.of(reply.layout()),
                new Capacity(reply.diskBytes(), reply.diskLimitBytes(), reply.memoryBytes(), reply.memoryLimitBytes()),
                problems(reply));
    }

    private static List<Problem> problems(StatusReplyDecoder reply) {
        byte[] bytes = new byte[reply.problemsLength()];
        reply.getProblems(bytes, 0, bytes.length);
        return ProblemCodec.decode(bytes);
    }

    public static ReplicaPlacement placement(DirectBuffer buffer, int offset, List<Position> positions) {
        var reply = new PlacementReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        List<ReplicaPlacement.Node> nodes = new ArrayList<>();
        for (PlacementReplyDecoder.NodesDecoder node : reply.nodes()) {
            nodes.add(new ReplicaPlacement.Node(node.nodeId(), node.isDraining() == BooleanType.TRUE));
        }
        // The replicas follow the groups, which need them.
        int groupsOffset = reply.limit();
        reply.groups().forEach(PlacementReplyDecoder.GroupsDecoder::sbeSkip);
        Map<Integer, List<ReplicaPlacement.Replica>> replicas = new HashMap<>();
        for (PlacementReplyDecoder.ReplicasDecoder replica : reply.replicas()) {
            replicas.computeIfAbsent(replica.groupId(), ignored -> new ArrayList<>())
                    .add(new ReplicaPlacement.Replica(replica.nodeId(), replica.role()));
        }
        reply.limit(groupsOffset);
        List<ReplicaPlacement.Group> groups = new ArrayList<>();
        for (PlacementReplyDecoder.GroupsDecoder group : reply.groups()) {
            groups.add(new ReplicaPlacement.Group(
                    group.groupId(),
                    group.home(),
                    phase(group.phase()),
                    group.isPinned() == BooleanType.TRUE,
                    group.shards(),
                    group.configurationIndex(),
                    replicas.getOrDefault(group.groupId(), List.of())));
        }
        List<ReplicaPlacement.Replica> metadata = replicas.getOrDefault(RequestRouter.METADATA_GROUP, List.of());
        return new ReplicaPlacement(nodes, metadata, groups, Layout.of(reply.layout()));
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

    /** Vectors, and the identity of the model that computed them. */
    public record Embedded(String identity, List<float[]> vectors) {}

    public static Embedded embedded(DirectBuffer buffer, int offset, List<Position> positions) {
        var reply = new EmbedReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        String identity = reply.identity();
        byte[] bytes = new byte[reply.vectorsLength()];
        reply.getVectors(bytes, 0, bytes.length);
        FloatBuffer components =
                ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
        float[][] vectors = new float[components.remaining() / reply.dimension()][reply.dimension()];
        for (float[] vector : vectors) {
            components.get(vector);
        }
        return new Embedded(identity, List.of(vectors));
    }

    public static String joined(DirectBuffer buffer, int offset, List<Position> positions) {
        return new JoinReplyDecoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                .configuration();
    }

    /** Slices the frames of a {@code QueryGather}, which does not reuse its buffer. */
    public static Map<Position, ByteBuffer> bodies(DirectBuffer frames, int offset, List<Position> positions) {
        Map<Position, ByteBuffer> bodies = new HashMap<>();
        QueryReplyDecoder reply = new QueryReplyDecoder();
        for (int i = 0; i < positions.size(); i++) {
            reply.wrapAndApplyHeader(frames, i == 0 ? offset : reply.limit(), new MessageHeaderDecoder())
                    .skipSealedShards();
            int length = reply.skipBody();
            bodies.put(
                    new Position(reply.groupId(), reply.index()),
                    ByteBuffer.wrap(frames.byteArray(), reply.limit() - length, length));
        }
        return bodies;
    }
}
