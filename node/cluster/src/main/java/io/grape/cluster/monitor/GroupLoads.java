package io.grape.cluster.monitor;

import io.grape.shards.load.LoadMetric;
import io.grape.shards.load.ShardCounters;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.load.ShardLoadTracker;
import io.grape.store.digest.RowCounts;
import io.grape.store.digest.ShardContents;
import java.util.BitSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the local load on the shards of one group.
 *
 * <p>A search counts as a read of every shard in the group. CPU time is measured per thread and apportioned to
 * shards: the apply thread's time by bytes written, and the query thread's time by reads, with each search weighted
 * by the shard's row count.
 *
 * <p>Confined to the monitor thread.
 */
final class GroupLoads {
    private final int groupId;
    private final ShardCounters counters;
    private final Supplier<ShardContents> contents;
    private final Supplier<RowCounts> rows;
    private final LongSupplier liveBytes;
    private final ShardLoadTracker tracker;
    private final @Nullable ShardWork[] shards;
    /** The shards that have a {@link ShardWork} entry. The set is sparse when there are many groups. */
    private final BitSet trackedShards = new BitSet();

    private BitSet hiddenShards = new BitSet();
    private long searches;
    private long total = -1;
    private ShardContents lastContents = ShardContents.NONE;
    private long lastScan;
    private long bytesPerRow;
    private double totalReadWork;
    private double totalWriteWork;

    /** A shard's last counter values and its work units since the previous sample. */
    private static final class ShardWork {
        private long reads;
        private long keyedSearches;
        private long writes;
        private long bytes;
        private double readWork;
        private double writeWork;
    }

    /**
     * @param contents supplies the shard contents as of the last consistency check
     * @param rows supplies the row count of each shard
     * @param liveBytes supplies the current size of the group's points, or 0 if it is unknown
     */
    GroupLoads(
            int groupId,
            int shardCount,
            ShardCounters counters,
            Supplier<ShardContents> contents,
            Supplier<RowCounts> rows,
            LongSupplier liveBytes,
            long nowNs) {
        this.groupId = groupId;
        this.counters = counters;
        this.contents = contents;
        this.rows = rows;
        this.liveBytes = liveBytes;
        this.tracker = new ShardLoadTracker(shardCount, nowNs);
        this.shards = new ShardWork[shardCount];
    }

    /** Sets the shards whose rows are not reported, because another group serves them. */
    void hide(BitSet hidden) {
        hiddenShards = hidden;
    }

    /** Collects the counter increments since the previous call. */
    void collectCounters() {
        long newTotal = counters.total();
        ShardContents shardContents = contents.get();
        RowCounts rowCounts = rows.get();
        boolean isUnchanged =
                newTotal == total && shardContents.equals(lastContents) && rowCounts.scanNumber() == lastScan;
        if (isUnchanged && totalReadWork + totalWriteWork == 0) {
            return;
        }
        total = newTotal;
        lastContents = shardContents;
        lastScan = rowCounts.scanNumber();
        long newSearches = counters.searches() - searches;
        searches += newSearches;
        long totalRows = 0;
        for (int shard = 0; shard < shards.length; shard++) {
            totalRows += rowCount(rowCounts, shardContents, shard);
        }
        totalRows = Math.max(1, totalRows);
        bytesPerRow = liveBytes.getAsLong() / totalRows;
        totalReadWork = 0;
        totalWriteWork = 0;
        for (int shard = 0; shard < shards.length; shard++) {
            boolean isOwned = shardContents.digests().containsKey(shard) || rowCounts.live(shard) > 0;
            ShardWork work = shards[shard];
            if (work == null) {
                if (!isOwned && rowCounts.deleted(shard) + counters.reads(shard) + counters.writes(shard) == 0) {
                    continue;
                }
                work = new ShardWork();
                shards[shard] = work;
                trackedShards.set(shard);
            }
            long newReads = counters.reads(shard) - work.reads;
            long newKeyedSearches = counters.keyedSearches(shard) - work.keyedSearches;
            long newWrites = counters.writes(shard) - work.writes;
            long newBytes = counters.bytes(shard) - work.bytes;
            work.reads += newReads;
            work.keyedSearches += newKeyedSearches;
            work.writes += newWrites;
            work.bytes += newBytes;
            tracker.add(shard, LoadMetric.READS, newReads + newKeyedSearches + (isOwned ? newSearches : 0));
            tracker.add(shard, LoadMetric.WRITES, newWrites);
            tracker.add(shard, LoadMetric.BYTES, newBytes);
            double rowFraction = (double) rowCount(rowCounts, shardContents, shard) / (double) totalRows;
            // A search is charged for every row, and a point read for one.
            work.readWork =
                    (double) newReads + (double) (newSearches + newKeyedSearches) * rowFraction * (double) totalRows;
            work.writeWork = (double) (newBytes + newWrites);
            totalReadWork += work.readWork;
            totalWriteWork += work.writeWork;
        }
    }

    private static long rowCount(RowCounts rowCounts, ShardContents shardContents, int shard) {
        return rowCounts.isAvailable()
                ? rowCounts.live(shard)
                : shardContents.digest(shard).rows();
    }

    double readWork() {
        return totalReadWork;
    }

    double writeWork() {
        return totalWriteWork;
    }

    /**
     * Apportions CPU time to the shards and takes a sample.
     *
     * @param readNsPerUnit query thread CPU time per unit of {@link #readWork}
     * @param writeNsPerUnit apply thread CPU time per unit of {@link #writeWork}
     */
    void sample(double readNsPerUnit, double writeNsPerUnit, long nowNs) {
        for (int shard = trackedShards.nextSetBit(0); shard >= 0; shard = trackedShards.nextSetBit(shard + 1)) {
            ShardWork work = shards[shard];
            if (work != null) {
                double cpuNs = work.readWork * readNsPerUnit + work.writeWork * writeNsPerUnit;
                tracker.add(shard, LoadMetric.CPU_NS, (long) cpuNs);
            }
        }
        tracker.sample(nowNs);
    }

    /**
     * Adds each shard's latest rates and size to the node's totals. Two local groups can both have load for a shard
     * that migrated between them.
     */
    void addTo(ShardLoad[] totals) {
        ShardContents shardContents = contents.get();
        RowCounts rowCounts = rows.get();
        for (int shard = trackedShards.nextSetBit(0); shard >= 0; shard = trackedShards.nextSetBit(shard + 1)) {
            ShardLoad load = load(shard, shardContents, rowCounts);
            if (!load.isEmpty() && !hiddenShards.get(shard)) {
                totals[shard] = totals[shard].isEmpty() ? load : load.plus(totals[shard]);
            }
        }
    }

    private ShardLoad load(int shard, ShardContents shardContents, RowCounts rowCounts) {
        return new ShardLoad(
                shard,
                groupId,
                rates(metric -> tracker.shortTermRate(shard, metric)),
                rates(metric -> tracker.longTermRate(shard, metric)),
                rowCount(rowCounts, shardContents, shard) - rowCounts.dropped(shard),
                rowCounts.deleted(shard) + rowCounts.dropped(shard),
                bytesPerRow == 0
                        ? shardContents.bytes(shard)
                        : bytesPerRow * rowCount(rowCounts, shardContents, shard));
    }

    private static ShardLoad.Rates rates(ToDoubleFunction<LoadMetric> rate) {
        return new ShardLoad.Rates(
                rate.applyAsDouble(LoadMetric.READS),
                rate.applyAsDouble(LoadMetric.WRITES),
                rate.applyAsDouble(LoadMetric.BYTES),
                rate.applyAsDouble(LoadMetric.CPU_NS));
    }
}
