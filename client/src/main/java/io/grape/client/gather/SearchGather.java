package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.shards.ShardTable;
import java.nio.ByteOrder;
import java.util.BitSet;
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
    private final boolean isAscending;
    private final long[] idsHigh;
    private final long[] idsLow;
    private final float[] scores;
    private final long[] versions;
    private final BitSet sealed = new BitSet();
    private final BitSet sealedTwice = new BitSet();
    private int count;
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
        this.isAscending = isAscending;
        this.idsHigh = new long[k];
        this.idsLow = new long[k];
        this.scores = new float[k];
        this.versions = new long[k];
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
            add(hit.id().high(), hit.id().low(), hit.score(), hit.version());
        }
        recordSealedShards();
    }

    private void recordSealedShards() {
        int sealedCount = reply.sealedShardsLength() / Short.BYTES;
        int offset = reply.limit() + SearchReplyDecoder.sealedShardsHeaderLength();
        for (int i = 0; i < sealedCount; i++) {
            int shard = reply.buffer().getShort(offset + i * Short.BYTES, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
            (sealed.get(shard) ? sealedTwice : sealed).set(shard);
        }
    }

    private boolean containsId(long idHigh, long idLow) {
        for (int i = 0; i < count; i++) {
            if (idsLow[i] == idLow && idsHigh[i] == idHigh) {
                return true;
            }
        }
        return false;
    }

    private void add(long idHigh, long idLow, float score, long version) {
        if (!sealed.isEmpty() && containsId(idHigh, idLow)) {
            return;
        }
        int rank = count;
        while (rank > 0 && isBetter(score, scores[rank - 1])) {
            rank--;
        }
        if (rank == scores.length) {
            return;
        }
        int shiftCount = Math.min(count, scores.length - 1) - rank;
        System.arraycopy(idsHigh, rank, idsHigh, rank + 1, shiftCount);
        System.arraycopy(idsLow, rank, idsLow, rank + 1, shiftCount);
        System.arraycopy(scores, rank, scores, rank + 1, shiftCount);
        System.arraycopy(versions, rank, versions, rank + 1, shiftCount);
        idsHigh[rank] = idHigh;
        idsLow[rank] = idLow;
        scores[rank] = score;
        versions[rank] = version;
        count = Math.min(scores.length, count + 1);
    }

    private boolean isBetter(float score, float other) {
        return isAscending ? score < other : score > other;
    }

    @Override
    void finish() {
        if (!requireFullCoverage(sealedTwice)) {
            return;
        }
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
        for (int i = 0; i < count; i++) {
            hits.next()
                    .score(scores[i])
                    .version(versions[i])
                    .id()
                    .high(idsHigh[i])
                    .low(idsLow[i]);
        }
        merged.putSealedShards(frame, 0, 0);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + merged.encodedLength();
        target.onReply(SearchReplyDecoder.TEMPLATE_ID, frame, 0, length);
    }
}
