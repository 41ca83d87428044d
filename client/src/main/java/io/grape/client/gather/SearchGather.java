package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.shards.ShardTable;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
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
    private record Hit(long idHigh, long idLow, float score, long version) {}

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SearchReplyDecoder reply = new SearchReplyDecoder();
    private final boolean isAscending;
    private final int k;
    private final List<Hit> candidates = new ArrayList<>();
    private final BitSet sealed = new BitSet();
    private final BitSet sealedTwice = new BitSet();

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
        this.k = k;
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
            candidates.add(new Hit(hit.id().high(), hit.id().low(), hit.score(), hit.version()));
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

    private List<Hit> bestHits() {
        Comparator<Hit> byScore = Comparator.comparingDouble(Hit::score);
        // Each reply is a sorted run, so this is a merge.
        candidates.sort(isAscending ? byScore : byScore.reversed());
        if (!sealed.isEmpty()) {
            Set<UUID> seen = new HashSet<>();
            candidates.removeIf(hit -> !seen.add(new UUID(hit.idHigh(), hit.idLow())));
        }
        return candidates.subList(0, Math.clamp(k, 0, candidates.size()));
    }

    @Override
    void finish() {
        if (!requireFullCoverage(sealedTwice)) {
            return;
        }
        List<Hit> best = bestHits();
        int count = best.size();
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
        for (Hit hit : best) {
            hits.next()
                    .score(hit.score())
                    .version(hit.version())
                    .id()
                    .high(hit.idHigh())
                    .low(hit.idLow());
        }
        merged.putSealedShards(frame, 0, 0);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + merged.encodedLength();
        target.onReply(SearchReplyDecoder.TEMPLATE_ID, frame, 0, length);
    }
}
