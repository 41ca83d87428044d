package io.grape.client;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangesReplyEncoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryReplyEncoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.codecs.sbe.WriteReplyEncoder;
import io.grape.model.stage.StageResult;
import io.grape.model.stage.StageResultCodec;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.ExpandableArrayBuffer;

/** Encodes replies and inspects requests for tests with several data groups. */
final class GroupFrames {
    /** The shard table of a scripted cluster with two data groups. */
    static final ShardTable TWO_GROUP_TABLE = InitialShardTable.of(16, 2, List.of(1, 2, 3));

    private GroupFrames() {}

    /** The result of one query. */
    record QueryResult(long scanned, boolean exact, int ef, long[] ids, float[] scores) {}

    /** Returns the lowest {@code count} ids that the group owns in {@link #TWO_GROUP_TABLE}. */
    static long[] idsOf(int collectionId, int group, int count) {
        return LongStream.range(1, 10_000)
                .filter(id -> TWO_GROUP_TABLE.groupOf(TWO_GROUP_TABLE.shardOf(collectionId, 0, id)) == group)
                .limit(count)
                .toArray();
    }

    static RequestView view(Request request) {
        RequestView view = new RequestView();
        view.tryWrap(request.buffer(), 0, request.bytes().length);
        return view;
    }

    static int groupOf(Request request) {
        return view(request).groupId();
    }

    private static byte[] toFrame(ExpandableArrayBuffer buffer, int length) {
        byte[] frame = new byte[length];
        buffer.getBytes(0, frame);
        return frame;
    }

    static byte[] write(Request request, int group, long index, int changed, boolean duplicate) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        WriteReplyEncoder reply = new WriteReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group)
                .index(index)
                .changed(changed)
                .duplicate(duplicate ? BooleanType.TRUE : BooleanType.FALSE);
        return toFrame(buffer, reply.limit());
    }

    /** The table from which replies derive their shard coverage. */
    static volatile ShardTable coverageTable = TWO_GROUP_TABLE;

    static ShardCoverage coverage(int group) {
        return ShardCoverage.of(coverageTable, group);
    }

    static byte[] count(Request request, int group, long index, long points) {
        return query(request, group, index, new StageResult.Count(points));
    }

    static byte[] query(Request request, int group, long index, StageResult result) {
        ExpandableArrayBuffer body = new ExpandableArrayBuffer();
        int length = StageResultCodec.encode(List.of(result), body, 0);
        return query(request, group, index, Arrays.copyOf(body.byteArray(), length));
    }

    static byte[] query(Request request, int group, long index, byte[] body) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        QueryReplyEncoder reply = new QueryReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group)
                .index(index)
                .shardCount(coverage(group).count())
                .shardsHash(coverage(group).hash())
                .putSealedShards(body, 0, 0)
                .putBody(body, 0, body.length);
        return toFrame(buffer, reply.limit());
    }

    /** Encodes a page of points without vectors or payloads. Each point's version is ten times its id. */
    static byte[] page(Request request, int group, long... ids) {
        return page(request, group, "", ids);
    }

    /** Like the other overload, with the same ASCII payload for each point. */
    static byte[] page(Request request, int group, String payload, long... ids) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        GetReplyEncoder reply = new GetReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group)
                .index(50 + group)
                .dimension(0);
        GetReplyEncoder.PointsEncoder points = reply.pointsCount(ids.length);
        for (long id : ids) {
            points.next()
                    .version(id * 10)
                    .payloadLength(payload.length())
                    .id()
                    .high(0)
                    .low(id);
        }
        byte[] payloads = payload.repeat(ids.length).getBytes(StandardCharsets.UTF_8);
        reply.putVectors(new byte[0], 0, 0).putPayloads(payloads, 0, payloads.length);
        return toFrame(buffer, reply.limit());
    }

    static byte[] search(Request request, int group, ShardCoverage coverage, QueryResult result) {
        return search(request, group, coverage, result, "");
    }

    /** Encodes hits that all have the same ASCII payload. */
    static byte[] search(Request request, int group, ShardCoverage coverage, QueryResult result, String payload) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        SearchReplyEncoder reply = new SearchReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group)
                .index(40 + group)
                .tableEpoch(1)
                .shardCount(coverage.count())
                .shardsHash(coverage.hash())
                .exact(result.exact() ? BooleanType.TRUE : BooleanType.FALSE)
                .ef(result.ef())
                .scanned(result.scanned());
        SearchReplyEncoder.HitsEncoder hits = reply.hitsCount(result.ids().length);
        for (int i = 0; i < result.ids().length; i++) {
            hits.next()
                    .score(result.scores()[i])
                    .version(result.ids()[i] * 10)
                    .payloadLength(payload.length())
                    .id()
                    .high(0)
                    .low(result.ids()[i]);
        }
        reply.indexesCount(1).next().path("year");
        byte[] payloads = payload.repeat(result.ids().length).getBytes(StandardCharsets.UTF_8);
        reply.putSealedShards(new byte[0], 0, 0)
                .putPayloads(payloads, 0, payloads.length)
                .metric("COSINE")
                .strategy("graph");
        return toFrame(buffer, reply.limit());
    }

    /** Encodes a page of changes at every second log index, starting at {@code firstIndex}. */
    static byte[] changes(Request request, long appliedIndex, long nextIndex, long firstIndex, List<byte[]> frames) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        ChangesReplyEncoder reply = new ChangesReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(1)
                .index(appliedIndex)
                .nextIndex(nextIndex);
        ChangesReplyEncoder.ChangesEncoder entries = reply.changesCount(frames.size());
        ExpandableArrayBuffer concatenated = new ExpandableArrayBuffer();
        int bytes = 0;
        for (int i = 0; i < frames.size(); i++) {
            byte[] frame = frames.get(i);
            entries.next().index(firstIndex + 2L * i).length(frame.length);
            concatenated.putBytes(bytes, frame);
            bytes += frame.length;
        }
        reply.putFrames(concatenated, 0, bytes);
        return toFrame(buffer, reply.limit());
    }
}
