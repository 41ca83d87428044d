package io.grape.client.internal.gather;

import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A gather that succeeds only if the replies together cover every shard of the request exactly once.
 *
 * <p>Linearizable replies may reflect a newer shard table than the client's. Other replies must match the client's
 * table, because a lagging replica could serve an outdated copy of a shard that has since migrated.
 */
public abstract class CoveringGather extends Gather {
    private final BitSet sealed = new BitSet();
    private final BitSet sealedTwice = new BitSet();
    private @Nullable ShardTable table;
    private boolean isLinearizable;
    private int coveredCount;
    private long coveredHash;

    CoveringGather(ReplyHandler target, int replyTemplateId) {
        super(target, replyTemplateId);
    }

    /** Starts waiting for the parts of a request that was routed by {@code table}. */
    final void expect(ShardTable table, int parts, boolean isLinearizable) {
        expect(parts);
        this.table = table;
        this.isLinearizable = isLinearizable;
        sealed.clear();
        sealedTwice.clear();
        coveredCount = 0;
        coveredHash = 0;
    }

    final ShardTable table() {
        return Objects.requireNonNull(table);
    }

    /** Returns whether the request reads a shard. By default it reads all. */
    boolean isRead(int shard) {
        return true;
    }

    /** Returns the shards that the request reads. */
    ShardCoverage expectedTotal() {
        return table().coverage();
    }

    /** Returns those of the request's shards that the table assigns to a group. */
    ShardCoverage expectedOf(int group) {
        return ShardCoverage.of(table(), group);
    }

    /** Records the shards covered by the reply from {@link #groupId}. */
    final void addCoverage(int shardCount, long shardsHash) {
        ShardCoverage owned = expectedOf(groupId);
        if (!isLinearizable && (shardCount != owned.count() || shardsHash != owned.hash())) {
            recordFailure(
                    ErrorCode.NOT_OWNER,
                    "group " + groupId + " served different shards than it owns in shard table epoch " + table().epoch()
                            + "; retry the request");
        }
        coveredCount += shardCount;
        coveredHash += shardsHash;
    }

    /** Records the position and the shards of the reply to a search, which must be at its start. */
    final void addCoverage(SearchReplyDecoder reply) {
        groupId = reply.groupId();
        index = reply.index();
        addCoverage(reply.shardCount(), reply.shardsHash());
        reply.hits().forEach(SearchReplyDecoder.HitsDecoder::sbeSkip);
        reply.indexes().forEach(SearchReplyDecoder.IndexesDecoder::sbeSkip);
        int sealedOffset = reply.limit() + SearchReplyDecoder.sealedShardsHeaderLength();
        addSealedShards(reply.buffer(), sealedOffset, reply.sealedShardsLength());
    }

    /** Returns whether two groups served the same sealed shard, so that the replies may contain a point twice. */
    final boolean hasOverlap() {
        return !sealedTwice.isEmpty();
    }

    /**
     * Records the sealed (read-only) shards of a reply, 2 bytes each. The source and the destination of a migration
     * may both cover a shard if both list it. Their rows are then identical, and the merge must remove the duplicates.
     */
    final void addSealedShards(DirectBuffer buffer, int offset, int length) {
        for (int i = 0; i < length / Short.BYTES; i++) {
            int shard = buffer.getChar(offset + i * Short.BYTES, ByteOrder.LITTLE_ENDIAN);
            if (isRead(shard)) {
                (sealed.get(shard) ? sealedTwice : sealed).set(shard);
            }
        }
    }

    /** Fails the request and returns false unless each shard was covered once, or twice if it was sealed twice. */
    final boolean requireFullCoverage() {
        ShardCoverage expected = expectedTotal();
        for (int shard = sealedTwice.nextSetBit(0); shard >= 0; shard = sealedTwice.nextSetBit(shard + 1)) {
            expected = expected.with(shard);
        }
        if (coveredCount == expected.count() && coveredHash == expected.hash()) {
            return true;
        }
        target.onError(new GrapeException(
                ErrorCode.NOT_OWNER,
                "replies covered " + coveredCount + " of " + expectedTotal().count()
                        + " shards, but not each exactly once, because shards are migrating; retry the request"));
        return false;
    }
}
