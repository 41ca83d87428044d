package io.grape.client.internal.gather;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ReplyFrames;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.PointCursor;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.model.schema.Metric;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class GatherTest {
    private static final ShardTable TABLE = InitialShardTable.of(16, 2, List.of(1));

    private Metric repliedMetric;
    private final List<String> events = new ArrayList<>();
    private final ReplyHandler target = new ReplyHandler() {
        @Override
        public void onPart(int groupId, long index) {
            events.add("part " + groupId + ":" + index);
        }

        @Override
        public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
            events.add(
                    switch (templateId) {
                        case SearchReplyDecoder.TEMPLATE_ID -> formatHits(buffer, offset);
                        case GetReplyDecoder.TEMPLATE_ID -> formatPoints(buffer, offset);
                        default -> "written";
                    });
        }

        @Override
        public void onError(GrapeException error) {
            events.add(error.code() + " " + error.getMessage());
        }
    };

    private static String formatHits(DirectBuffer buffer, int offset) {
        StringBuilder text = new StringBuilder("hits");
        HitCursor hits = new HitCursor().wrap(buffer, offset);
        while (hits.next()) {
            text.append(' ').append(hits.id()).append('@').append(hits.score());
        }
        return text.append(" of ").append(hits.scanned()).toString();
    }

    private static String formatPoints(DirectBuffer buffer, int offset) {
        StringBuilder text = new StringBuilder("points");
        PointCursor points = new PointCursor().wrap(buffer, offset);
        while (points.next()) {
            float[] vector = new float[points.dimension()];
            points.copyVector(vector);
            text.append(' ').append(points.id()).append(points.isPresent() ? "=" + vector[0] : " absent");
            text.append(points.payloadLength() > 0 ? "+" : "");
        }
        return text.toString();
    }

    private byte[] searchReply(int group, ShardCoverage coverage, long[] ids, float[] scores, int... sealedShards) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        SearchReplyEncoder reply = new SearchReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .groupId(group)
                .index(40 + group)
                .tableEpoch(1)
                .shardCount(coverage.count())
                .shardsHash(coverage.hash())
                .scanned(100);
        SearchReplyEncoder.HitsEncoder hits = reply.hitsCount(ids.length);
        for (int i = 0; i < ids.length; i++) {
            hits.next().score(scores[i]).version(1).id().high(0).low(ids[i]);
        }
        byte[] sealed = new byte[2 * sealedShards.length];
        for (int i = 0; i < sealedShards.length; i++) {
            new UnsafeBuffer(sealed).putShort(2 * i, (short) sealedShards[i], ByteOrder.LITTLE_ENDIAN);
        }
        reply.indexesCount(0);
        reply.putSealedShards(sealed, 0, sealed.length)
                .putPayloads(new byte[0], 0, 0)
                .metric(repliedMetric.name())
                .strategy("graph");
        byte[] frame = new byte[reply.limit()];
        buffer.getBytes(0, frame);
        return frame;
    }

    private static void deliver(Gather gather, int part, int templateId, byte[] frame) {
        gather.part(part).onReply(templateId, new UnsafeBuffer(frame), 0, frame.length);
    }

    private SearchGather search(boolean isLinearizable, int k, Metric metric) {
        repliedMetric = metric;
        return new SearchGather(target, coverage(isLinearizable)).reset(2, k, metric);
    }

    private static CoverageCheck coverage(boolean isLinearizable) {
        return new CoverageCheck().reset(TABLE, ReadScope.ALL, new BitSet(), isLinearizable);
    }

    @Test
    void mergesTopKAcrossGroups() {
        SearchGather gather = search(true, 3, Metric.EUCLIDEAN);
        int template = SearchReplyDecoder.TEMPLATE_ID;
        deliver(gather, 0, template, searchReply(1, ShardCoverage.of(TABLE, 1), new long[] {1, 3, 5}, new float[] {
            1, 3, 5
        }));
        deliver(gather, 1, template, searchReply(2, ShardCoverage.of(TABLE, 2), new long[] {2, 4}, new float[] {2, 4}));
        assertThat(events).containsExactly("part 1:41", "part 2:42", "hits 1@1.0 2@2.0 3@3.0 of 200");
    }

    @Test
    void ranksHigherScoresFirstForSimilarityMetrics() {
        SearchGather gather = search(true, 2, Metric.DOT);
        int template = SearchReplyDecoder.TEMPLATE_ID;
        deliver(gather, 1, template, searchReply(2, ShardCoverage.of(TABLE, 2), new long[] {2, 4}, new float[] {4, 2}));
        deliver(gather, 0, template, searchReply(1, ShardCoverage.of(TABLE, 1), new long[] {1}, new float[] {3}));
        assertThat(events).last().isEqualTo("hits 2@4.0 1@3.0 of 200");
    }

    @Test
    void rejectsIncompleteShardCoverage() {
        SearchGather gather = search(true, 2, Metric.DOT);
        int template = SearchReplyDecoder.TEMPLATE_ID;
        ShardCoverage incompleteCoverage = ShardCoverage.of(TABLE.withOwner(2, 2), 1);
        deliver(gather, 0, template, searchReply(1, incompleteCoverage, new long[] {1}, new float[] {3}));
        deliver(gather, 1, template, searchReply(2, ShardCoverage.of(TABLE, 2), new long[] {2}, new float[] {4}));
        assertThat(events).hasSize(3).last().asString().startsWith("NOT_OWNER replies covered 15 of 16 shards");
    }

    @Test
    void linearizableSearchAcceptsNewerShardOwnership() {
        ShardTable newer = TABLE.withOwner(2, 2);
        SearchGather gather = search(true, 2, Metric.DOT);
        int template = SearchReplyDecoder.TEMPLATE_ID;
        deliver(gather, 0, template, searchReply(1, ShardCoverage.of(newer, 1), new long[] {1}, new float[] {3}));
        deliver(gather, 1, template, searchReply(2, ShardCoverage.of(newer, 2), new long[] {2}, new float[] {4}));
        assertThat(events).last().isEqualTo("hits 2@4.0 1@3.0 of 200");
    }

    @Test
    void nonLinearizableSearchRequiresMatchingShardTable() {
        ShardTable newer = TABLE.withOwner(2, 2);
        SearchGather gather = search(false, 2, Metric.DOT);
        int template = SearchReplyDecoder.TEMPLATE_ID;
        deliver(gather, 0, template, searchReply(1, ShardCoverage.of(newer, 1), new long[] {1}, new float[] {3}));
        deliver(gather, 1, template, searchReply(2, ShardCoverage.of(newer, 2), new long[] {2}, new float[] {4}));
        assertThat(events).last().asString().startsWith("NOT_OWNER group 1 served different shards");
    }

    /** After the destination takes ownership and before the source releases the shard, both return the same points. */
    @Test
    void deduplicatesShardSealedInBothGroups() {
        ShardTable newer = TABLE.withOwner(2, 2);
        SearchGather gather = search(true, 3, Metric.EUCLIDEAN);
        int template = SearchReplyDecoder.TEMPLATE_ID;
        byte[] sourceReply =
                searchReply(1, ShardCoverage.of(TABLE, 1), new long[] {1, 7, 3}, new float[] {1, 2, 3}, 2, 4);
        deliver(gather, 0, template, sourceReply);
        deliver(
                gather,
                1,
                template,
                searchReply(2, ShardCoverage.of(newer, 2), new long[] {7, 4}, new float[] {2, 4}, 2));
        assertThat(events).last().isEqualTo("hits 1@1.0 7@2.0 3@3.0 of 200");
    }

    @Test
    void rejectsOverlappingShardUnlessSealedInBothGroups() {
        ShardTable newer = TABLE.withOwner(2, 2);
        SearchGather gather = search(true, 3, Metric.EUCLIDEAN);
        int template = SearchReplyDecoder.TEMPLATE_ID;
        deliver(gather, 0, template, searchReply(1, ShardCoverage.of(TABLE, 1), new long[] {1}, new float[] {1}, 2));
        deliver(gather, 1, template, searchReply(2, ShardCoverage.of(newer, 2), new long[] {2}, new float[] {2}));
        assertThat(events).last().asString().startsWith("NOT_OWNER replies covered 17 of 16 shards");
    }

    @Test
    void coverageDistinguishesShardSetsOfEqualSize() {
        ShardTable swapped = TABLE.withOwner(2, 2).withOwner(1, 1);
        ShardCoverage reported = ShardCoverage.of(swapped, 1);
        assertThat(reported.count()).isEqualTo(ShardCoverage.of(TABLE, 1).count());
        assertThat(reported).isNotEqualTo(ShardCoverage.of(TABLE, 1));
    }

    @Test
    void partialWriteFailureReportsCommittedGroups() {
        WriteGather gather = new WriteGather(target).reset(3);
        deliver(gather, 0, WriteReplyDecoder.TEMPLATE_ID, ReplyFrames.write(1, 1, 7, 2, false));
        gather.part(1).onError(new GrapeException(ErrorCode.VERSION_MISMATCH, "rejected"));
        assertThat(events).containsExactly("part 0:7");
        deliver(gather, 2, WriteReplyDecoder.TEMPLATE_ID, ReplyFrames.write(1, 1, 8, 2, false));
        assertThat(events)
                .last()
                .isEqualTo("VERSION_MISMATCH rejected; 2 of the 3 groups involved in the write committed their part");
    }

    @Test
    void deliversOutcomeWhenOnPartThrows() {
        WriteGather gather = new WriteGather(new ReplyHandler() {
                    @Override
                    public void onPart(int groupId, long index) {
                        throw new IllegalStateException("callback failure");
                    }

                    @Override
                    public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
                        target.onReply(templateId, buffer, offset, length);
                    }

                    @Override
                    public void onError(GrapeException error) {
                        target.onError(error);
                    }
                })
                .reset(2);
        for (int part = 0; part < 2; part++) {
            int partIndex = part;
            byte[] frame = ReplyFrames.write(1, 1, 7, 2, false);
            assertThatThrownBy(() -> deliver(gather, partIndex, WriteReplyDecoder.TEMPLATE_ID, frame))
                    .hasMessage("callback failure");
        }
        assertThat(events).containsExactly("written");
    }

    @Test
    void malformedReplyFailsRequest() {
        SearchGather gather = search(true, 3, Metric.EUCLIDEAN);
        int template = SearchReplyDecoder.TEMPLATE_ID;
        byte[] frame = searchReply(1, ShardCoverage.of(TABLE, 1), new long[] {1}, new float[] {1});
        deliver(gather, 0, template, Arrays.copyOf(frame, frame.length - 40));
        deliver(gather, 1, template, searchReply(2, ShardCoverage.of(TABLE, 2), new long[] {2}, new float[] {2}));
        assertThat(events).last().asString().startsWith("MALFORMED_MESSAGE cannot decode reply");
    }

    @Test
    void reusedGatherForgetsEarlierFailureAndPoints() {
        GetGather gather = new GetGather(target).reset(new int[] {2, 1, 2}, 3, new int[] {1, 2}, 2);
        deliver(gather, 1, GetReplyDecoder.TEMPLATE_ID, ReplyFrames.get(1, 1, new long[] {4, 8}, 2));
        gather.part(0).onError(new GrapeException(ErrorCode.NOT_OWNER, "moved"));

        gather.reset(new int[] {3, 1, 2}, 1, new int[] {3, 2}, 1);
        deliver(gather, 0, GetReplyDecoder.TEMPLATE_ID, ReplyFrames.get(1, 1, new long[] {2}, 2));
        assertThat(events).last().isEqualTo("points 2=2.0");
    }

    @Test
    void getPreservesRequestOrder() {
        GetGather gather = new GetGather(target).reset(new int[] {2, 1, 2, 1}, 4, new int[] {1, 2}, 2);
        deliver(gather, 1, GetReplyDecoder.TEMPLATE_ID, ReplyFrames.get(1, 1, new long[] {4, 3}, 2));
        deliver(gather, 0, GetReplyDecoder.TEMPLATE_ID, ReplyFrames.get(1, 1, new long[] {2, 8}, 2));
        assertThat(events).last().isEqualTo("points 4=4.0+ 2=2.0 3 absent 8=8.0+");
    }
}
