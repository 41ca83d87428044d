package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardCover;
import io.grape.shards.ShardTable;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A gather that succeeds only if the replies together cover every shard exactly once.
 *
 * <p>Linearizable replies may reflect a newer shard table than the client's. Other replies must match the client's table, because a
 * lagging replica could serve an outdated copy of a shard that has since migrated.
 */
public abstract class CoveringGather extends Gather {
    final ShardTable table;
    private final boolean isLinearizable;
    private ShardCover covered = ShardCover.NONE;

    CoveringGather(ReplyHandler target, int replyTemplateId, ShardTable table, int parts, boolean isLinearizable) {
        super(target, replyTemplateId, parts);
        this.table = table;
        this.isLinearizable = isLinearizable;
    }

    /** Returns an error message if a reply does not cover exactly the shards that the table assigns to its group, or else null. */
    public static @Nullable String mismatch(ShardCover cover, ShardTable table, int groupId) {
        return cover.equals(ShardCover.of(table, groupId))
                ? null
                : "group " + groupId + " served different shards than it owns in shard table epoch " + table.epoch() + "; retry the request";
    }

    /** Records the shards covered by the reply from {@link #groupId}. */
    final void addCoverage(int shardCount, long shardsHash) {
        ShardCover cover = new ShardCover(shardCount, shardsHash);
        String mismatch = isLinearizable ? null : mismatch(cover, table, groupId);
        if (mismatch != null) {
            note(ErrorCode.NOT_OWNER, mismatch);
        }
        covered = covered.plus(cover);
    }

    /** Fails the request and returns false unless the {@code deduplicated} shards were covered twice and all others once. */
    final boolean requireFullCoverage(BitSet deduplicated) {
        ShardCover expected = ShardCover.all(table.shardCount());
        for (int shard = deduplicated.nextSetBit(0); shard >= 0; shard = deduplicated.nextSetBit(shard + 1)) {
            expected = expected.with(shard);
        }
        if (covered.equals(expected)) {
            return true;
        }
        target.onError(
                ErrorCode.NOT_OWNER,
                "replies covered " + covered.count() + " of " + table.shardCount() + " shards, but not each exactly once, because shards are migrating; retry the request");
        return false;
    }
}
