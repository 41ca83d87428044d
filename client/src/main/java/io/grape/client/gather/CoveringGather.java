package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.nio.ByteOrder;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A gather that succeeds only if the replies together cover every shard exactly once.
 *
 * <p>Linearizable replies may reflect a newer shard table than the client's. Other replies must match the client's
 * table, because a lagging replica could serve an outdated copy of a shard that has since migrated.
 */
public abstract class CoveringGather extends Gather {
    final ShardTable table;
    private final boolean isLinearizable;
    private final BitSet sealed = new BitSet();
    private final BitSet sealedTwice = new BitSet();
    private ShardCoverage covered = ShardCoverage.NONE;

    CoveringGather(ReplyHandler target, int replyTemplateId, ShardTable table, int parts, boolean isLinearizable) {
        super(target, replyTemplateId, parts);
        this.table = table;
        this.isLinearizable = isLinearizable;
    }

    /**
     * Returns an error message if a reply does not cover exactly the shards that the table assigns to its group, or
     * else null.
     */
    private static @Nullable String mismatch(ShardCoverage coverage, ShardTable table, int groupId) {
        return coverage.equals(ShardCoverage.of(table, groupId))
                ? null
                : "group " + groupId + " served different shards than it owns in shard table epoch " + table.epoch()
                        + "; retry the request";
    }

    /** Records the shards covered by the reply from {@link #groupId}. */
    final void addCoverage(int shardCount, long shardsHash) {
        ShardCoverage coverage = new ShardCoverage(shardCount, shardsHash);
        String mismatch = isLinearizable ? null : mismatch(coverage, table, groupId);
        if (mismatch != null) {
            recordFailure(ErrorCode.NOT_OWNER, mismatch);
        }
        covered = covered.plus(coverage);
    }

    /**
     * Records the sealed (read-only) shards of a reply, 2 bytes each. The source and the destination of a migration
     * may both cover a shard if both list it. Their rows are then identical, and the merge must remove the duplicates.
     */
    final void addSealedShards(DirectBuffer buffer, int offset, int length) {
        for (int i = 0; i < length / Short.BYTES; i++) {
            int shard = buffer.getChar(offset + i * Short.BYTES, ByteOrder.LITTLE_ENDIAN);
            (sealed.get(shard) ? sealedTwice : sealed).set(shard);
        }
    }

    /** Fails the request and returns false unless each shard was covered once, or twice if it was sealed twice. */
    final boolean requireFullCoverage() {
        ShardCoverage expected = ShardCoverage.all(table.shardCount());
        for (int shard = sealedTwice.nextSetBit(0); shard >= 0; shard = sealedTwice.nextSetBit(shard + 1)) {
            expected = expected.with(shard);
        }
        if (covered.equals(expected)) {
            return true;
        }
        target.onError(
                ErrorCode.NOT_OWNER,
                "replies covered " + covered.count() + " of " + table.shardCount()
                        + " shards, but not each exactly once, because shards are migrating; retry the request");
        return false;
    }
}
