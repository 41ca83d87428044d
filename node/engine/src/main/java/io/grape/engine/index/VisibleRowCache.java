package io.grape.engine.index;

import io.grape.model.filter.Filter;
import io.grape.model.key.StoredIds;
import io.grape.vectors.PointReader.IdFilter;
import io.grape.vectors.ShardRowIndex;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Keeps the bitmaps of one store's {@link VisibleRows} between requests. Readers update them, so writes and ownership
 * changes pay nothing. Thread-safe: every entry is immutable and usable from any snapshot, so a lost update only repeats
 * work.
 */
final class VisibleRowCache {
    /** Smaller keys are cheap to list again, and are so many that they would evict everything else. */
    private static final int MIN_CACHED_KEY_ROWS = 128;

    /** Number of consecutive records that can be tested in the time that listing one row in id order takes. */
    private static final int RECORDS_PER_LISTED_ROW = 8;

    private final BitmapCache keys;
    private final Object cacheKey = new Object();
    private volatile @Nullable ShardRowIndex shardIndex;
    private volatile @Nullable Points latest;

    private record Points(BitSet hidden, LiveRows live) {}

    VisibleRowCache(BitmapCache keys) {
        this.keys = keys;
    }

    void setShardIndex(ShardRowIndex index) {
        shardIndex = index;
    }

    /** Returns the live rows that are neither hidden nor key records. */
    RoaringBitmap points(StoreView view, HiddenShards hidden, boolean hasKeys, WorkMeter meter) {
        Points cached = latest;
        Points start = cached == null ? initial(view, hidden, hasKeys) : cached;
        IdFilter filter = (high, low) -> !(hasKeys && StoredIds.isKeyRecord(high)) && !hidden.contains(high, low);
        LiveRows live = start.live().moveTo(view, filter, meter);
        boolean shardsChanged = !start.hidden().equals(hidden.shards());
        if (shardsChanged) {
            live = live.recheck(
                    view, filter, meter, action -> forEachFlippedRow(view, start.hidden(), hidden.shards(), action));
        }
        if (cached == null || shardsChanged || start.live().distanceTo(view) > 0) {
            latest = new Points(hidden.shards(), live);
        }
        return live.rows();
    }

    /** Without key records, the ids of the rows in visible shards need not be read. */
    private static Points initial(StoreView view, HiddenShards hidden, boolean hasKeys) {
        return hasKeys
                ? new Points(hidden.shards(), new LiveRows(new RoaringBitmap(), 0, 0))
                : new Points(
                        new BitSet(),
                        new LiveRows(RoaringBitmap.bitmapOfRange(0, view.rowCount()), view.rowCount(), 0));
    }

    /** Reports at least the rows of the shards that are in only one of the sets. */
    private void forEachFlippedRow(StoreView view, BitSet before, BitSet after, IntConsumer action) {
        ShardRowIndex index = shardIndex;
        int listedRows = index == null ? 0 : index.coveredRows();
        if (index != null) {
            IntStream.concat(before.stream(), after.stream())
                    .filter(shard -> before.get(shard) != after.get(shard))
                    .forEach(shard -> index.forEachRow(shard, action));
        }
        IntStream.range(listedRows, view.rowCount()).forEach(action);
    }

    /** Returns the live points of the key whose stored ids have the given prefix. */
    RoaringBitmap pointsOfKey(StoreView view, long prefix, WorkMeter meter) {
        Object scope = List.of(cacheKey, prefix);
        IdFilter filter = (high, _) -> (high & StoredIds.PREFIX_MASK) == prefix && !StoredIds.isKeyRecord(high);
        LiveRows cached = (LiveRows) keys.get(scope, Filter.all());
        LiveRows live = cached != null && isWorthMoving(cached, view)
                ? cached.moveTo(view, filter, meter)
                : list(view, prefix, meter);
        if (cached == null ? live.rows().cardinalityExceeds(MIN_CACHED_KEY_ROWS) : cached.distanceTo(view) > 0) {
            keys.put(scope, Filter.all(), live, live.rows().getLongSizeInBytes());
        }
        return live.rows();
    }

    private static boolean isWorthMoving(LiveRows cached, StoreView view) {
        return cached.rows().cardinalityExceeds(Math.abs(cached.distanceTo(view)) / RECORDS_PER_LISTED_ROW);
    }

    private static LiveRows list(StoreView view, long prefix, WorkMeter meter) {
        RoaringBitmap rows = new RoaringBitmap();
        RowCursor cursor = view.ascendingIds(prefix + 1, 0, prefix | ~StoredIds.PREFIX_MASK, meter);
        for (int row = cursor.next(); row != StoreView.NO_ROW; row = cursor.next()) {
            rows.add(row);
        }
        return LiveRows.at(view, rows);
    }
}
