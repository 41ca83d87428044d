package io.grape.shards;

import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Routing cache for nodes and clients that holds the latest known {@link ShardTable}.
 *
 * <p>Thread-safe. A lookup is one volatile read followed by array reads. A table is installed only if its epoch is
 * higher, so reordered responses cannot roll the cache back.
 *
 * <p>Callers that need several values for a point (shard, shard epoch, group) must call {@link #table()} once and
 * query that instance. Otherwise the values may come from different epochs.
 */
public final class ShardRouter {
    private static final VarHandle TABLE = tableHandle();

    private volatile ShardTable table;
    private volatile History history;

    /**
     * Change history used to compute deltas against older tables.
     *
     * @param epoch epoch of the latest table covered
     * @param since oldest epoch from which all changes are recorded
     * @param changedAt table epoch of each shard's last change, or 0 if it has no recorded change
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record History(long epoch, long since, long[] changedAt) {}

    public ShardRouter(ShardTable first) {
        this.table = first;
        this.history = new History(first.epoch(), first.epoch(), new long[first.shardCount()]);
    }

    /** Returns the latest table, with acquire semantics. */
    @HotPath
    public ShardTable table() {
        return table;
    }

    /** Returns the group that owns a point according to the latest table. */
    @HotPath
    public int groupOf(int collectionId, long idMost, long idLeast) {
        ShardTable newest = table;
        return newest.groupOf(newest.shardOf(collectionId, idMost, idLeast));
    }

    /**
     * Installs a table if its epoch is higher than the current one.
     *
     * @return whether the table was installed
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
            // A shard that moved away and back has the same owner but a higher epoch.
            if (before.shardEpoch(shard) != after.shardEpoch(shard) || before.groupOf(shard) != after.groupOf(shard)) {
                changedAt[shard] = after.epoch();
            }
        }
        history = new History(after.epoch(), isNext ? known.since() : after.epoch(), changedAt);
    }

    /**
     * Returns the shards that changed between an older epoch and the current table.
     *
     * @param newer table obtained from {@link #table()}
     * @param heldEpoch epoch of the older table
     * @return the changed shards, or null if the epoch predates the history or another table was installed
     *     concurrently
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
