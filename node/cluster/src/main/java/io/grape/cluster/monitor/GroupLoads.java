package io.grape.cluster.monitor;

import io.grape.shards.load.LoadMeasure;
import io.grape.shards.load.ShardCounters;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.load.ShardLoadTracker;
import io.grape.store.digest.RowCounts;
import io.grape.store.digest.ShardContents;
import java.util.BitSet;
import java.util.function.Supplier;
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
    private final ShardLoadTracker tracker;
    private final @Nullable Work[] shards;
    /** The shards that have a {@link Work} entry. The set is sparse when there are many groups. */
    private final BitSet known = new BitSet();

    private long searches;
    private long total = -1;
    private ShardContents lastHeld = ShardContents.NONE;
    private long lastWalk;
    private double allReadWork;
    private double allWriteWork;

    /** A shard's last counter values and its work units since the previous sample. */
    private static final class Work {
        private long reads;
        private long writes;
        private long bytes;
        private double ofReading;
        private double ofWriting;
    }

    /**
     * @param contents supplies the shard contents as of the last consistency check
     * @param rows supplies the row count of each shard
     */
    GroupLoads(
            int groupId,
            int shardCount,
            ShardCounters counters,
            Supplier<ShardContents> contents,
            Supplier<RowCounts> rows,
            long nowNs) {
        this.groupId = groupId;
        this.counters = counters;
        this.contents = contents;
        this.rows = rows;
        this.tracker = new ShardLoadTracker(shardCount, nowNs);
        this.shards = new Work[shardCount];
    }

    /** Collects the counter increments since the previous call. */
    void count() {
        long newTotal = counters.total();
        ShardContents held = contents.get();
        RowCounts counted = rows.get();
        boolean rested = newTotal == total && held.equals(lastHeld) && counted.walk() == lastWalk;
        if (rested && allReadWork + allWriteWork == 0) {
            return;
        }
        total = newTotal;
        lastHeld = held;
        lastWalk = counted.walk();
        long newSearches = counters.searches() - searches;
        searches += newSearches;
        long allRows = 0;
        for (int shard = 0; shard < shards.length; shard++) {
            allRows += rows(counted, held, shard);
        }
        allRows = Math.max(1, allRows);
        allReadWork = 0;
        allWriteWork = 0;
        for (int shard = 0; shard < shards.length; shard++) {
            boolean isMine = held.digests().containsKey(shard) || counted.live(shard) > 0;
            Work work = shards[shard];
            if (work == null) {
                if (!isMine && counted.deleted(shard) + counters.reads(shard) + counters.writes(shard) == 0) {
                    continue;
                }
                work = new Work();
                shards[shard] = work;
                known.set(shard);
            }
            long read = counters.reads(shard) - work.reads;
            long wrote = counters.writes(shard) - work.writes;
            long length = counters.bytes(shard) - work.bytes;
            work.reads += read;
            work.writes += wrote;
            work.bytes += length;
            tracker.add(shard, LoadMeasure.READS, read + (isMine ? newSearches : 0));
            tracker.add(shard, LoadMeasure.WRITES, wrote);
            tracker.add(shard, LoadMeasure.BYTES, length);
            double ofSearch = (double) rows(counted, held, shard) / (double) allRows;
            // A search is charged for every row, and a point read for one.
            work.ofReading = (double) read + (double) newSearches * ofSearch * (double) allRows;
            work.ofWriting = (double) (length + wrote);
            allReadWork += work.ofReading;
            allWriteWork += work.ofWriting;
        }
    }

    private static long rows(RowCounts counted, ShardContents held, int shard) {
        return counted.isKnown() ? counted.live(shard) : held.digest(shard).rows();
    }

    double readWork() {
        return allReadWork;
    }

    double writeWork() {
        return allWriteWork;
    }

    /**
     * Apportions CPU time to the shards and takes a sample.
     *
     * @param readNsAWork query thread CPU time per unit of {@link #readWork}
     * @param writeNsAWork apply thread CPU time per unit of {@link #writeWork}
     */
    void sample(double readNsAWork, double writeNsAWork, long nowNs) {
        for (int shard = known.nextSetBit(0); shard >= 0; shard = known.nextSetBit(shard + 1)) {
            Work work = shards[shard];
            if (work != null) {
                double cpuNs = work.ofReading * readNsAWork + work.ofWriting * writeNsAWork;
                tracker.add(shard, LoadMeasure.CPU_NS, (long) cpuNs);
            }
        }
        tracker.sample(nowNs);
    }

    /**
     * Adds each shard's latest rates and size to the node's totals. Two local groups can both have load for a shard
     * that migrated between them.
     */
    void addTo(ShardLoad[] all) {
        ShardContents held = contents.get();
        RowCounts counted = rows.get();
        for (int shard = known.nextSetBit(0); shard >= 0; shard = known.nextSetBit(shard + 1)) {
            ShardLoad load = load(shard, held, counted);
            if (!load.isNone()) {
                all[shard] = all[shard].isNone() ? load : load.plus(all[shard]);
            }
        }
    }

    private ShardLoad load(int shard, ShardContents held, RowCounts counted) {
        return new ShardLoad(
                shard,
                groupId,
                new ShardLoad.Rates(
                        shortRate(shard, LoadMeasure.READS),
                        shortRate(shard, LoadMeasure.WRITES),
                        shortRate(shard, LoadMeasure.BYTES),
                        shortRate(shard, LoadMeasure.CPU_NS)),
                new ShardLoad.Rates(
                        longRate(shard, LoadMeasure.READS),
                        longRate(shard, LoadMeasure.WRITES),
                        longRate(shard, LoadMeasure.BYTES),
                        longRate(shard, LoadMeasure.CPU_NS)),
                rows(counted, held, shard),
                counted.deleted(shard),
                held.bytes(shard));
    }

    double shortRate(int shard, LoadMeasure measure) {
        return tracker.shortRate(shard, measure);
    }

    double longRate(int shard, LoadMeasure measure) {
        return tracker.longRate(shard, measure);
    }
}
