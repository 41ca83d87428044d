package io.grape.client.internal.gather;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the replies to a read together cover every shard of its scope exactly once.
 *
 * <p>Linearizable replies may reflect a newer shard table than the client's. Other replies must match the client's
 * table, because a lagging replica could serve an outdated copy of a shard that has since migrated.
 *
 * <p>Reusable, and then allocates nothing for a successful read. Not thread-safe.
 */
public final class CoverageCheck {
    private final BitSet sealed = new BitSet();
    private final BitSet sealedTwice = new BitSet();
    private @Nullable ShardTable table;
    private ReadScope scope = ReadScope.ALL;
    private int expectedCount;
    private long expectedHash;
    private boolean isLinearizable;
    private int coveredCount;
    private long coveredHash;
    private @Nullable GrapeException mismatch;

    /** Starts to check a read that was sent to the groups that its scope selects in {@code table}. */
    public CoverageCheck reset(ShardTable table, ReadScope scope, BitSet groups, boolean isLinearizable) {
        this.table = table;
        this.scope = scope;
        this.isLinearizable = isLinearizable;
        expect(table, groups);
        sealed.clear();
        sealedTwice.clear();
        coveredCount = 0;
        coveredHash = 0;
        mismatch = null;
        return this;
    }

    private void expect(ShardTable table, BitSet groups) {
        if (scope.shards() == null) {
            expectedCount = table.coverage().count();
            expectedHash = table.coverage().hash();
            return;
        }
        expectedCount = 0;
        expectedHash = 0;
        for (int group = groups.nextSetBit(0); group >= 0; group = groups.nextSetBit(group + 1)) {
            expectedCount += scope.shardCount(table, group);
            expectedHash += scope.shardsHash(table, group);
        }
    }

    ShardTable table() {
        return Objects.requireNonNull(table);
    }

    /** Records the shards that the reply of a group covers. */
    public void add(int groupId, int shardCount, long shardsHash) {
        coveredCount += shardCount;
        coveredHash += shardsHash;
        if (isLinearizable || mismatch != null) {
            return;
        }
        if (shardCount != scope.shardCount(table(), groupId) || shardsHash != scope.shardsHash(table(), groupId)) {
            mismatch = new GrapeException(
                    ErrorCode.NOT_OWNER,
                    "group " + groupId + " served different shards than it owns in shard table epoch " + table().epoch()
                            + "; retry the request");
        }
    }

    /**
     * Records the sealed (read-only) shards of a reply, 2 bytes each. The source and the destination of a migration
     * may both cover a shard if both list it. Their rows are then identical, and the merge must remove the duplicates.
     */
    public void addSealedShards(DirectBuffer buffer, int offset, int length) {
        for (int i = 0; i < length / Short.BYTES; i++) {
            int shard = buffer.getChar(offset + i * Short.BYTES, ByteOrder.LITTLE_ENDIAN);
            if (scope.covers(shard)) {
                (sealed.get(shard) ? sealedTwice : sealed).set(shard);
            }
        }
    }

    /** Returns whether two groups served the same sealed shard, so that the replies may contain a point twice. */
    boolean hasOverlap() {
        return !sealedTwice.isEmpty();
    }

    /** Returns null if each shard was covered once, or twice if it was sealed twice, and otherwise the error. */
    public @Nullable GrapeException failure() {
        ShardCoverage overlap = ShardCoverage.NONE;
        for (int shard = sealedTwice.nextSetBit(0); shard >= 0; shard = sealedTwice.nextSetBit(shard + 1)) {
            overlap = overlap.with(shard);
        }
        if (mismatch != null
                || (coveredCount == expectedCount + overlap.count() && coveredHash == expectedHash + overlap.hash())) {
            return mismatch;
        }
        return new GrapeException(
                ErrorCode.NOT_OWNER,
                "replies covered " + coveredCount + " of " + expectedCount
                        + " shards, but not each exactly once, because shards are migrating; retry the request");
    }
}
