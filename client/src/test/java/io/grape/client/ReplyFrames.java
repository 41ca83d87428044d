package io.grape.client;

import io.grape.client.bulk.PointBatch;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CollectionsReplyEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReplyEncoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RouteReplyEncoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.codecs.sbe.SessionEventEncoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.codecs.sbe.StatusReplyEncoder;
import io.grape.codecs.sbe.WriteReplyEncoder;
import io.grape.model.json.CatalogCodec;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.ShardTableCodec;
import io.grape.shards.table.InitialShardTable;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes node replies for tests. Each returned array contains exactly one frame. */
public final class ReplyFrames {
    private static final MessageHeaderEncoder HEADER = new MessageHeaderEncoder();

    private ReplyFrames() {}

    private static byte[] toFrame(MutableDirectBuffer buffer, int length) {
        byte[] frame = new byte[length];
        buffer.getBytes(0, frame);
        return frame;
    }

    /** The fields common to all session events. */
    public record Event(long correlationId, long sessionId, int nodeId, int leaderNodeId, long leaderTerm) {}

    public static synchronized byte[] sessionEvent(
            Event event, SessionStatus status, ErrorCode code, Map<Integer, String> members, String text) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        SessionEventEncoder encoder = new SessionEventEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .correlationId(event.correlationId())
                .sessionId(event.sessionId())
                .status(status)
                .code(code)
                .nodeId(event.nodeId())
                .leaderNodeId(event.leaderNodeId())
                .leaderTerm(event.leaderTerm())
                .maxMessageLength(64 * 1024)
                .maxBatchPoints(100)
                .commitIndex(0)
                .groupId(0);
        SessionEventEncoder.MembersEncoder entries = encoder.membersCount(members.size());
        new TreeMap<>(members)
                .forEach((id, endpoint) -> entries.next().nodeId(id).ingressEndpoint(endpoint));
        encoder.text(text);
        return toFrame(buffer, encoder.limit());
    }

    public static synchronized byte[] write(
            long sessionId, long correlationId, long index, int changed, boolean duplicate) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        WriteReplyEncoder encoder = new WriteReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .groupId(0)
                .index(index)
                .changed(changed)
                .duplicate(duplicate ? BooleanType.TRUE : BooleanType.FALSE);
        return toFrame(buffer, encoder.limit());
    }

    public static synchronized byte[] error(
            long sessionId, long correlationId, ErrorCode code, int retryAfterMs, int leaderNodeId, String text) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        ErrorReplyEncoder encoder = new ErrorReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .code(code)
                .retryAfterMs(retryAfterMs)
                .leaderNodeId(leaderNodeId)
                .tableEpoch(0)
                .text(text);
        ErrorDetails.NONE.encode(encoder);
        return toFrame(buffer, encoder.limit());
    }

    public static synchronized byte[] status(
            long sessionId, long correlationId, int nodeId, int leaderNodeId, long term) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        StatusReplyEncoder encoder = new StatusReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .nodeId(nodeId)
                .groupId(0)
                .leaderNodeId(leaderNodeId)
                .term(term)
                .lastIndex(40)
                .durableIndex(39)
                .commitIndex(38)
                .appliedIndex(37)
                .stateHash(0xFEED)
                .points(36)
                .processId(4711)
                .syncPolicy("force")
                .dataDirectory("/data")
                .version("0.1")
                .corruption("")
                .putProblems(new byte[0], 0, 0);
        return toFrame(buffer, encoder.limit());
    }

    public static synchronized byte[] search(long sessionId, long correlationId, long[] ids, float[] scores) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        SearchReplyEncoder encoder = new SearchReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .groupId(1)
                .index(41)
                .tableEpoch(1)
                .shardCount(16)
                .shardsHash(GroupFrames.TWO_GROUP_TABLE.coverage().hash())
                .exact(BooleanType.FALSE)
                .ef(128)
                .scanned(1000);
        SearchReplyEncoder.HitsEncoder hits = encoder.hitsCount(ids.length);
        for (int i = 0; i < ids.length; i++) {
            hits.next().score(scores[i]).version(i + 1).id().high(0).low(ids[i]);
        }
        encoder.indexesCount(0);
        encoder.putSealedShards(new byte[0], 0, 0)
                .putPayloads(new byte[0], 0, 0)
                .metric("COSINE")
                .strategy("graph");
        return toFrame(buffer, encoder.limit());
    }

    /**
     * Encodes a get reply. Points with even ids exist and have vectors filled with their id. Ids divisible by 4 also
     * have a payload.
     */
    public static synchronized byte[] get(long sessionId, long correlationId, long[] ids, int dimension) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        GetReplyEncoder encoder = new GetReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .groupId(0)
                .index(42)
                .dimension(dimension);
        GetReplyEncoder.PointsEncoder points = encoder.pointsCount(ids.length);
        ExpandableArrayBuffer vectors = new ExpandableArrayBuffer();
        ExpandableArrayBuffer payloads = new ExpandableArrayBuffer();
        int vectorBytes = 0;
        int payloadBytes = 0;
        for (long id : ids) {
            boolean isPresent = id % 2 == 0;
            boolean hasPayload = id % 4 == 0 && dimension > 0;
            points.next()
                    .version(isPresent ? id * 10 : PointBatch.ABSENT_VERSION)
                    .payloadLength(hasPayload ? 1 : 0)
                    .hasVector(isPresent && dimension > 0 ? BooleanType.TRUE : BooleanType.FALSE)
                    .id()
                    .high(0)
                    .low(id);
            for (int i = 0; isPresent && i < dimension; i++) {
                vectors.putFloat(vectorBytes, id, ByteOrder.LITTLE_ENDIAN);
                vectorBytes += Float.BYTES;
            }
            if (hasPayload) {
                payloads.putByte(payloadBytes++, (byte) id);
            }
        }
        encoder.putVectors(vectors, 0, vectorBytes).putPayloads(payloads, 0, payloadBytes);
        return toFrame(buffer, encoder.limit());
    }

    public static synchronized byte[] collections(long sessionId, long correlationId, Map<Integer, String> names) {
        List<CollectionDefinition> definitions = new ArrayList<>();
        names.forEach((id, name) -> definitions.add(CollectionDefinition.of(id, name, 2, Metric.COSINE)));
        return collections(sessionId, correlationId, definitions);
    }

    /** Encodes a listing in which every collection has 5 points. */
    public static synchronized byte[] collections(
            long sessionId, long correlationId, List<CollectionDefinition> definitions) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        CollectionsReplyEncoder encoder = new CollectionsReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .groupId(0)
                .index(43);
        CollectionsReplyEncoder.CollectionsEncoder entries = encoder.collectionsCount(definitions.size());
        definitions.forEach(definition -> entries.next()
                .collectionId(definition.id())
                .points(5)
                .definition(new String(CatalogCodec.encodeDefinition(definition), StandardCharsets.UTF_8)));
        return toFrame(
                buffer, encoder.automaticIndexes("").recall("").callerKeys("").limit());
    }

    /** Encodes the routes of a cluster in which one node leads the metadata group and the only data group. */
    public static byte[] routes(long sessionId, long correlationId, long knownEpoch, int leaderNodeId, long term) {
        return routes(
                sessionId,
                correlationId,
                knownEpoch,
                leaderNodeId,
                term,
                InitialShardTable.of(16, 1, List.of(1, 2, 3)));
    }

    /** Encodes the routes of a cluster in which one node leads all groups. */
    public static synchronized byte[] routes(
            long sessionId, long correlationId, long knownEpoch, int leaderNodeId, long term, ShardTable table) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        RouteReplyEncoder encoder = new RouteReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .sessionId(sessionId)
                .correlationId(correlationId);
        ShardTableCodec.Leaders leaders = new ShardTableCodec.Leaders() {
            @Override
            public int nodeId(int groupId) {
                return leaderNodeId;
            }

            @Override
            public long term(int groupId) {
                return term;
            }

            @Override
            public long commitIndex(int groupId) {
                return 0;
            }
        };
        ShardTableCodec.encode(new ShardRouter(table), knownEpoch, false, leaders, encoder);
        return toFrame(buffer, encoder.limit());
    }
}
