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
    private final boolean isSmallerNearer;
    private final long[] idsMost;
    private final long[] idsLeast;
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
     * @param isSmallerNearer whether lower scores are better
     * @param isNewest whether the search is linearizable
     */
    public SearchGather(
            ReplyHandler target, ShardTable table, int parts, int k, boolean isSmallerNearer, boolean isNewest) {
        super(target, SearchReplyDecoder.TEMPLATE_ID, table, parts, isNewest);
        this.isSmallerNearer = isSmallerNearer;
        this.idsMost = new long[k];
        this.idsLeast = new long[k];
        this.scores = new float[k];
        this.versions = new long[k];
    }

    @Override
    void take(int part, DirectBuffer buffer, int offset) {
        reply.wrapAndApplyHeader(buffer, offset, header);
        groupId = reply.groupId();
        index = reply.index();
        scanned += reply.scanned();
        // Older nodes omit the flag and always search exactly.
        exact &= reply.exact() != BooleanType.FALSE;
        ef = Math.max(ef, reply.ef());
        addCoverage(reply.shardCount(), reply.shardsHash());
        for (SearchReplyDecoder.HitsDecoder hit : reply.hits()) {
            add(hit.id().most(), hit.id().least(), hit.score(), hit.version());
        }
        takeSealed();
    }

    private void takeSealed() {
        int numbers = reply.sealedShardsLength() / Short.BYTES;
        int at = reply.limit() + SearchReplyDecoder.sealedShardsHeaderLength();
        for (int i = 0; i < numbers; i++) {
            int shard = reply.buffer().getShort(at + i * Short.BYTES, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
            (sealed.get(shard) ? sealedTwice : sealed).set(shard);
        }
    }

    private boolean isThere(long most, long least) {
        for (int i = 0; i < count; i++) {
            if (idsLeast[i] == least && idsMost[i] == most) {
                return true;
            }
        }
        return false;
    }

    private void add(long most, long least, float score, long version) {
        if (!sealed.isEmpty() && isThere(most, least)) {
            return;
        }
        int at = count;
        while (at > 0 && isNearer(score, scores[at - 1])) {
            at--;
        }
        if (at == scores.length) {
            return;
        }
        int moved = Math.min(count, scores.length - 1) - at;
        System.arraycopy(idsMost, at, idsMost, at + 1, moved);
        System.arraycopy(idsLeast, at, idsLeast, at + 1, moved);
        System.arraycopy(scores, at, scores, at + 1, moved);
        System.arraycopy(versions, at, versions, at + 1, moved);
        idsMost[at] = most;
        idsLeast[at] = least;
        scores[at] = score;
        versions[at] = version;
        count = Math.min(scores.length, count + 1);
    }

    private boolean isNearer(float score, float than) {
        return isSmallerNearer ? score < than : score > than;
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
                    .most(idsMost[i])
                    .least(idsLeast[i]);
        }
        merged.putSealedShards(frame, 0, 0);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + merged.encodedLength();
        target.onReply(SearchReplyDecoder.TEMPLATE_ID, frame, 0, length);
    }
}
