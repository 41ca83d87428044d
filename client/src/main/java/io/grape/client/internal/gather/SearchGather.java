package io.grape.client.internal.gather;

import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Ranking;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Merges the hits of all groups, with their payloads, into the overall top {@code k}, subject to a {@link CoverageCheck}.
 *
 * <p>During a migration, both the source and the destination may serve the same shard. A linearizable search accepts
 * this if both report the shard as sealed (read-only), and removes the duplicate hits.
 */
public final class SearchGather extends Gather {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SearchReplyDecoder reply = new SearchReplyDecoder();
    private final MessageHeaderEncoder mergedHeader = new MessageHeaderEncoder();
    private final SearchReplyEncoder merged = new SearchReplyEncoder();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer payloads = new ExpandableArrayBuffer();
    private final StringBuilder repliedMetric = new StringBuilder();
    private final BestHits best = new BestHits();
    private final CoverageCheck coverage;
    private Metric metric = Metric.DOT;
    private int k;
    private int payloadsLength;
    private long scanned;
    private boolean exact;
    private int ef;

    /** Creates a reusable gather. Reset it and its check before each request. */
    public SearchGather(ReplyHandler target, CoverageCheck coverage) {
        super(target, SearchReplyDecoder.TEMPLATE_ID);
        this.coverage = coverage;
    }

    /**
     * Starts one search, and returns this gather.
     *
     * @param parts number of groups that own shards
     * @param k maximum number of hits
     * @param metric the metric of the searched vector, as the client knows it
     */
    public SearchGather reset(int parts, int k, Metric metric) {
        expect(parts);
        best.reset(Ranking.isAscending(metric));
        this.metric = metric;
        this.k = k;
        payloadsLength = 0;
        scanned = 0;
        exact = true;
        ef = 0;
        return this;
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        groupId = reply.wrapAndApplyHeader(buffer, offset, header).groupId();
        index = reply.index();
        coverage.add(groupId, reply.shardCount(), reply.shardsHash());
        scanned += reply.scanned();
        exact &= reply.exact() != BooleanType.FALSE;
        ef = Math.max(ef, reply.ef());
        int length = 0;
        for (SearchReplyDecoder.HitsDecoder hit : reply.hits()) {
            best.add(hit.id(), hit.score(), hit.version(), hit.payloadLength());
            length += Objects.checkIndex(hit.payloadLength(), buffer.capacity());
        }
        reply.indexes().forEach(SearchReplyDecoder.IndexesDecoder::sbeSkip);
        int sealedOffset = reply.limit() + SearchReplyDecoder.sealedShardsHeaderLength();
        coverage.addSealedShards(buffer, sealedOffset, reply.skipSealedShards());
        Objects.checkFromIndexSize(0, length, reply.payloadsLength());
        reply.getPayloads(payloads, payloadsLength, length);
        payloadsLength += length;
        checkMetric();
    }

    /** A vector can be dropped and added again with another metric, whose hits this merge would misorder. */
    private void checkMetric() {
        repliedMetric.setLength(0);
        int length = reply.metricLength();
        reply.buffer().getStringWithoutLengthAscii(reply.limit() + Integer.BYTES, length, repliedMetric);
        if (!metric.name().contentEquals(repliedMetric)) {
            recordFailure(
                    ErrorCode.STALE_CATALOG,
                    "the vector's metric has changed from " + metric + " to " + repliedMetric
                            + "; get a current CollectionInfo");
        }
    }

    @Override
    @HotPath
    void finish() {
        GrapeException failure = coverage.failure();
        if (failure != null) {
            target.onError(failure);
            return;
        }
        if (coverage.hasOverlap()) {
            best.removeDuplicates();
        }
        int count = best.rank(k);
        merged.wrapAndApplyHeader(frame, 0, mergedHeader)
                .groupId(groupId)
                .index(index)
                .tableEpoch(coverage.table().epoch())
                .shardCount(coverage.table().shardCount())
                .shardsHash(0)
                .exact(exact ? BooleanType.TRUE : BooleanType.FALSE)
                .ef(ef)
                .scanned(scanned);
        SearchReplyEncoder.HitsEncoder hits = merged.hitsCount(count);
        // The payloads follow the hits, an empty group of indexes and an empty list of sealed shards.
        int firstPayload = merged.limit()
                + count * SearchReplyEncoder.HitsEncoder.sbeBlockLength()
                + SearchReplyEncoder.IndexesEncoder.sbeHeaderSize()
                + SearchReplyEncoder.sealedShardsHeaderLength()
                + SearchReplyEncoder.payloadsHeaderLength();
        int end = firstPayload;
        for (int i = 0; i < count; i++) {
            best.next();
            hits.next().score(best.score()).version(best.version()).payloadLength(best.payloadLength());
            hits.id().high(best.idHigh()).low(best.idLow());
            frame.putBytes(end, payloads, best.payloadOffset(), best.payloadLength());
            end += best.payloadLength();
        }
        merged.indexesCount(0);
        frame.putInt(merged.putSealedShards(frame, 0, 0).limit(), end - firstPayload, ByteOrder.LITTLE_ENDIAN);
        merged.limit(end);
        merged.putMetric(frame, 0, 0).putStrategy(frame, 0, 0);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + merged.encodedLength();
        target.onReply(SearchReplyDecoder.TEMPLATE_ID, frame, 0, length);
    }
}
