package io.grape.client.internal.gather;

import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Merges the hits of all groups into the overall top {@code k}, subject to the shard coverage check of
 * {@link CoveringGather}.
 *
 * <p>During a migration, both the source and the destination may serve the same shard. A linearizable search accepts
 * this if both report the shard as sealed (read-only), and removes the duplicate hits.
 */
public final class SearchGather extends CoveringGather {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SearchReplyDecoder reply = new SearchReplyDecoder();
    private final MessageHeaderEncoder mergedHeader = new MessageHeaderEncoder();
    private final SearchReplyEncoder merged = new SearchReplyEncoder();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final BestHits best = new BestHits();
    private int k;
    private long scanned;
    private boolean exact;
    private int ef;

    /** Creates a reusable gather. Call {@link #reset} before each request. */
    public SearchGather(ReplyHandler target) {
        super(target, SearchReplyDecoder.TEMPLATE_ID);
    }

    /**
     * Starts one search, and returns this gather.
     *
     * @param table the shard table used to route the parts
     * @param parts number of groups that own shards in that table
     * @param k maximum number of hits
     * @param isAscending whether lower scores are better
     * @param linearizable whether the search is linearizable
     */
    public SearchGather reset(ShardTable table, int parts, int k, boolean isAscending, boolean linearizable) {
        expect(table, parts, linearizable);
        best.reset(isAscending);
        this.k = k;
        scanned = 0;
        exact = true;
        ef = 0;
        return this;
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        addCoverage(reply.wrapAndApplyHeader(buffer, offset, header));
        scanned += reply.scanned();
        exact &= reply.exact() != BooleanType.FALSE;
        ef = Math.max(ef, reply.ef());
        for (SearchReplyDecoder.HitsDecoder hit : reply.sbeRewind().hits()) {
            best.add(hit.id(), hit.score(), hit.version());
        }
    }

    @Override
    @HotPath
    void finish() {
        if (!requireFullCoverage()) {
            return;
        }
        if (hasOverlap()) {
            best.removeDuplicates();
        }
        int count = best.rank(k);
        merged.wrapAndApplyHeader(frame, 0, mergedHeader)
                .groupId(groupId)
                .index(index)
                .tableEpoch(table().epoch())
                .shardCount(table().shardCount())
                .shardsHash(0)
                .exact(exact ? BooleanType.TRUE : BooleanType.FALSE)
                .ef(ef)
                .scanned(scanned);
        SearchReplyEncoder.HitsEncoder hits = merged.hitsCount(count);
        for (int i = 0; i < count; i++) {
            best.next();
            hits.next().score(best.score()).version(best.version()).payloadLength(0);
            hits.id().high(best.idHigh()).low(best.idLow());
        }
        merged.indexesCount(0);
        merged.putSealedShards(frame, 0, 0).putPayloads(frame, 0, 0);
        merged.putMetric(frame, 0, 0).putStrategy(frame, 0, 0);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + merged.encodedLength();
        target.onReply(SearchReplyDecoder.TEMPLATE_ID, frame, 0, length);
    }
}
