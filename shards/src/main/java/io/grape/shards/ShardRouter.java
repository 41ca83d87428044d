package io.grape.shards;

import io.grape.platform.HotPath;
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

    private volatile ShardTable table;
    private volatile History history;

    /**
     * Change history used to compute deltas against older tables.
     *
     * @param epoch epoch of the latest table covered
     * @param oldestEpoch oldest epoch from which all changes are recorded
     * @param changedAt table epoch of each shard's last change, or 0 if it has no recorded change
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record History(long epoch, long oldestEpoch, long[] changedAt) {}

    public ShardRouter(ShardTable initialTable) {
        this.table = initialTable;
        this.history = new History(initialTable.epoch(), initialTable.epoch(), new long[initialTable.shardCount()]);
    }

    /** Returns the latest table, with acquire semantics. */
    @HotPath
    public ShardTable table() {
        return table;
    }

    /**
     * Installs a table if its epoch is higher than the current one.
     *
     * @return whether the table was installed
     */
    public synchronized boolean install(ShardTable candidate) {
        ShardTable current = table;
        if (candidate.epoch() <= current.epoch()) {
            return false;
        }
        table = candidate;
        recordChanges(current, candidate);
        return true;
    }

    private void recordChanges(ShardTable before, ShardTable after) {
        History currentHistory = history;
        boolean isConsecutive = currentHistory.epoch() == before.epoch() && before.shardCount() == after.shardCount();
        long[] changedAt = isConsecutive ? currentHistory.changedAt().clone() : new long[after.shardCount()];
        for (int shard = 0; isConsecutive && shard < changedAt.length; shard++) {
            // A shard that moved away and back has the same owner but a higher epoch.
            if (before.shardEpoch(shard) != after.shardEpoch(shard) || before.groupOf(shard) != after.groupOf(shard)) {
                changedAt[shard] = after.epoch();
            }
        }
        history = new History(after.epoch(), isConsecutive ? currentHistory.oldestEpoch() : after.epoch(), changedAt);
    }

    /**
     * Returns the shards that changed between an older epoch and the current table.
     *
     * @param newer table obtained from {@link #table()}
     * @param knownEpoch epoch of the older table
     * @return the changed shards, or null if the epoch predates the history or another table was installed
     *     concurrently
     */
    int @Nullable [] changesSince(ShardTable newer, long knownEpoch) {
        History currentHistory = history;
        if (currentHistory.epoch() != newer.epoch() || knownEpoch < currentHistory.oldestEpoch()) {
            return null;
        }
        return IntStream.range(0, currentHistory.changedAt().length)
                .filter(shard -> currentHistory.changedAt()[shard] > knownEpoch)
                .toArray();
    }
}
