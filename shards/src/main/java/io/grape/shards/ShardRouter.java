package io.grape.shards;

import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the newest {@link ShardTable} that its process has heard of.
 *
 * <p>It is the routing cache of nodes and clients: one volatile read, then plain arrays. Any thread may read; any thread
 * may install, and a table is only ever replaced by one with a higher epoch, however replies overtake each other.
 *
 * <p>Whoever needs more than one fact about a point (shard, its epoch, its group) takes {@link #table()} once and asks
 * that, or the facts may be of two epochs.
 */
public final class ShardRouter {
    private static final VarHandle TABLE = tableHandle();

    private volatile ShardTable table;
    private volatile History history;

    /**
     * Which tables of the past can be brought up to date.
     *
     * @param epoch     of the table that this is of
     * @param since     epoch from which on all changes are known
     * @param changedAt by shard the epoch at which it changed last, or 0 if not since then
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record History(long epoch, long since, long[] changedAt) {}

    public ShardRouter(ShardTable first) {
        this.table = first;
        this.history = new History(first.epoch(), first.epoch(), new long[first.shardCount()]);
    }

    /** Returns the newest table; acquire. */
    @HotPath
    public ShardTable table() {
        return table;
    }

    /** Returns the group that owns a point by the newest table. */
    @HotPath
    public int groupOf(int collectionId, long idMost, long idLeast) {
        ShardTable newest = table;
        return newest.groupOf(newest.shardOf(collectionId, idMost, idLeast));
    }

    /**
     * Installs a table unless the one held is as new.
     *
     * @return whether it was installed
     */
    public boolean install(ShardTable candidate) {
        ShardTable held;
        do {
            held = table;
            if (candidate.epoch() <= held.epoch()) {
                return false;
            }
        } while (!TABLE.compareAndSet(this, held, candidate));
        remember(held, candidate);
        return true;
    }

    private synchronized void remember(ShardTable before, ShardTable after) {
        History known = history;
        boolean isNext = known.epoch() == before.epoch() && before.shardCount() == after.shardCount();
        long[] changedAt = isNext ? known.changedAt().clone() : new long[after.shardCount()];
        for (int shard = 0; isNext && shard < changedAt.length; shard++) {
            // An owner that is the same again has a higher epoch.
            if (before.shardEpoch(shard) != after.shardEpoch(shard) || before.groupOf(shard) != after.groupOf(shard)) {
                changedAt[shard] = after.epoch();
            }
        }
        history = new History(after.epoch(), isNext ? known.since() : after.epoch(), changedAt);
    }

    /**
     * Returns the shards that differ between a table of the past and a newer one.
     *
     * @param newer     {@link #table()} as it was read
     * @param heldEpoch of the table of the past
     * @return null if that is not known: the table is too old, or another one was installed just now
     */
    int @Nullable [] changesSince(ShardTable newer, long heldEpoch) {
        History known = history;
        if (known.epoch() != newer.epoch() || heldEpoch < known.since()) {
            return null;
        }
        return IntStream.range(0, known.changedAt().length)
                .filter(shard -> known.changedAt()[shard] > heldEpoch)
                .toArray();
    }

    private static VarHandle tableHandle() {
        try {
            return MethodHandles.lookup().findVarHandle(ShardRouter.class, "table", ShardTable.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }
}
