package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.shards.ShardTable;
import java.util.List;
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
    private final BestHits best;
    private long scanned;
    private boolean exact = true;
    private int ef;

    /**
     * Creates a gather for one search.
     *
     * @param table the shard table used to route the parts
     * @param parts number of groups that own shards in that table
     * @param k maximum number of hits
     * @param isAscending whether lower scores are better
     * @param linearizable whether the search is linearizable
     */
    public SearchGather(
            ReplyHandler target, ShardTable table, int parts, int k, boolean isAscending, boolean linearizable) {
        super(target, SearchReplyDecoder.TEMPLATE_ID, table, parts, linearizable);
        this.best = new BestHits(k, isAscending);
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        reply.wrapAndApplyHeader(buffer, offset, header);
        groupId = reply.groupId();
        index = reply.index();
        scanned += reply.scanned();
        // Older nodes omit the flag and always search exactly.
        exact &= reply.exact() != BooleanType.FALSE;
        ef = Math.max(ef, reply.ef());
        addCoverage(reply.shardCount(), reply.shardsHash());
        for (SearchReplyDecoder.HitsDecoder hit : reply.hits()) {
            best.add(hit.id(), hit.score(), hit.version());
        }
        addSealedShards(
                buffer, reply.limit() + SearchReplyDecoder.sealedShardsHeaderLength(), reply.sealedShardsLength());
    }

    @Override
    void finish() {
        if (!requireFullCoverage()) {
            return;
        }
        List<BestHits.Entry> ranked = best.ranked();
        int count = ranked.size();
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer(MessageHeaderEncoder.ENCODED_LENGTH
                + SearchReplyEncoder.BLOCK_LENGTH
                + 8
                + count * SearchReplyEncoder.HitsEncoder.sbeBlockLength());
        SearchReplyEncoder merged = new SearchReplyEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .groupId(groupId)
                .index(index)
                .tableEpoch(table.epoch())
                .shardCount(table.shardCount())
                .shardsHash(0)
                .exact(exact ? BooleanType.TRUE : BooleanType.FALSE)
                .ef(ef)
                .scanned(scanned);
        SearchReplyEncoder.HitsEncoder hits = merged.hitsCount(count);
        for (BestHits.Entry hit : ranked) {
            hits.next()
                    .score(hit.score())
                    .version(hit.version())
                    .id()
                    .high(hit.id().high())
                    .low(hit.id().low());
        }
        merged.putSealedShards(frame, 0, 0);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + merged.encodedLength();
        target.onReply(SearchReplyDecoder.TEMPLATE_ID, frame, 0, length);
    }
}
