package io.grape.client.internal.gather;

import io.grape.client.collection.Position;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The shards that a read concerns. They determine which groups it asks, and what their replies must cover.
 *
 * @param shards the shards, or null for all; not modified
 * @param coversWholeGroups whether each reply covers all the shards of its group, and not just those of the read
 */
public record ReadScope(@Nullable BitSet shards, boolean coversWholeGroups) {
    /** A read of the whole collection. */
    public static final ReadScope ALL = new ReadScope(null, true);

    private static final int METADATA_GROUP = 0;

    /** Returns the scope of stages that name shard keys with the given shards. */
    public static ReadScope ofKeys(BitSet shards) {
        return new ReadScope(shards, false);
    }

    /** Returns the scope of stages that look up ids in the given shards. */
    public static ReadScope ofIds(BitSet shards) {
        return new ReadScope(shards, true);
    }

    /**
     * Returns the scope for another attempt after the replies did not match the shard table. While a shard migrates, some
     * groups may never match it, but all of them together cover every shard.
     */
    public ReadScope afterMismatch() {
        return coversWholeGroups ? ALL : this;
    }

    /** Returns whether no group needs to be asked. */
    public boolean isEmpty() {
        return shards != null && shards.isEmpty();
    }

    /** Adds the groups to ask to {@code groups}. Does not allocate. */
    public void selectGroups(ShardTable table, List<Position> awaited, BitSet groups) {
        if (shards == null) {
            for (int i = 0; i < table.groupCount(); i++) {
                int group = table.groupIdAt(i);
                groups.set(group, ShardCoverage.of(table, group).count() > 0);
            }
            return;
        }
        for (int shard = shards.nextSetBit(0); shard >= 0; shard = shards.nextSetBit(shard + 1)) {
            groups.set(table.groupOf(shard));
        }
        // With a stale shard table, asking only the owners would skip the group that a position belongs to.
        for (int i = 0; i < awaited.size(); i++) {
            groups.set(awaited.get(i).groupId());
        }
        groups.clear(METADATA_GROUP);
    }

    /** Returns whether the reply of a shard's owner covers it. */
    boolean covers(int shard) {
        return shards == null || coversWholeGroups || shards.get(shard);
    }

    /** Returns the number of shards that the reply of a group covers, according to the table. */
    int shardCount(ShardTable table, int group) {
        return coversWholeGroups ? ShardCoverage.of(table, group).count() : (int) sum(table, group, shard -> 1);
    }

    /** Returns the {@linkplain ShardCoverage#hash hash} of those shards. */
    long shardsHash(ShardTable table, int group) {
        return coversWholeGroups ? ShardCoverage.of(table, group).hash() : sum(table, group, ShardCoverage::hashOf);
    }

    /** Adds up a value over the shards of this scope that a group owns. */
    private long sum(ShardTable table, int group, IntToLongFunction value) {
        BitSet named = Objects.requireNonNull(shards);
        long sum = 0;
        for (int shard = named.nextSetBit(0); shard >= 0; shard = named.nextSetBit(shard + 1)) {
            sum += table.groupOf(shard) == group ? value.applyAsLong(shard) : 0;
        }
        return sum;
    }
}
