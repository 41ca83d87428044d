package io.grape.engine.index;

import io.grape.model.PointId;
import io.grape.model.key.StoredIds;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.FastAggregation;
import org.roaringbitmap.RoaringBitmap;

/**
 * The points of a read snapshot that a request may see. The stored id decides: rows of hidden shards and key records are
 * left out, and so are the points of other keys if the request names some, and those that have expired. See {@code docs/design/architecture.md#visible-rows}.
 *
 * <p>Valid until the view ends, and not thread-safe.
 */
public final class VisibleRows {
    /** Fewer than one in this many rows are faster to read than to look up in indexes, which cover the whole store. */
    private static final int FEW_DIVISOR = 512;

    /** Number of steps of a cursor that cost as much as starting another one. */
    private static final int STEPS_PER_SEEK = 128;

    /** Number of steps of a cursor that cost as much as sorting one row. */
    private static final int STEPS_PER_SORTED_ROW = 8;

    private final StoreView view;
    private final boolean hasKeys;
    private final HiddenShards hidden;
    private final @Nullable List<StoredIds> keys;
    private final RoaringBitmap expired;
    private final VisibleRowCache cache;
    private final WorkMeter meter;

    /** The prefixes of those {@link #keys} that are not hidden, in id order. */
    private final NavigableSet<Long> prefixes = new TreeSet<>(Long::compareUnsigned);

    private @Nullable RoaringBitmap rows;

    VisibleRows(
            StoreView view,
            boolean hasKeys,
            HiddenShards hidden,
            @Nullable List<StoredIds> keys,
            RoaringBitmap expired,
            VisibleRowCache cache,
            WorkMeter meter) {
        this.view = view;
        this.hasKeys = hasKeys;
        this.hidden = hidden;
        this.keys = keys;
        this.expired = expired;
        this.cache = cache;
        this.meter = meter;
        if (keys != null) {
            keys.stream()
                    .map(key -> key.keyRecord().high())
                    .filter(prefix -> !hidden.contains(prefix, 0))
                    .forEach(prefixes::add);
        }
    }

    VisibleRows withinKeys(List<StoredIds> selected) {
        return new VisibleRows(view, hasKeys, hidden, List.copyOf(selected), expired, cache, meter);
    }

    VisibleRows without(RoaringBitmap expiredRows) {
        return new VisibleRows(view, hasKeys, hidden, keys, expiredRows, cache, meter);
    }

    RoaringBitmap expired() {
        return expired;
    }

    /** Returns the number of visible points. */
    public long count() {
        return isEveryRow() ? view.size() : rows().getLongCardinality();
    }

    /** Returns the filter for a vector search, or null if it needs none. Key records have no vectors. */
    public @Nullable RowFilter searchFilter() {
        return isEveryPoint() ? null : RowFilter.of(rows());
    }

    /** Returns the shards whose rows are left out. */
    public HiddenShards hidden() {
        return hidden;
    }

    /** Returns the visible points whose stored ids are at least {@code from}, in ascending order of stored id. */
    public RowCursor ascendingIds(PointId from) {
        return new Cursor(from, false);
    }

    /** Like {@link #ascendingIds}, but includes the records of the visible keys. */
    public RowCursor ascendingIdsWithKeyRecords(PointId from) {
        return new Cursor(from, hasKeys);
    }

    /** Returns whether every live row is visible, so that no bitmap is needed. */
    boolean isEveryRow() {
        return !hasKeys && isEveryPoint();
    }

    /** Returns whether nothing but key records is left out. */
    boolean isEveryPoint() {
        return keys == null && hidden.isEmpty() && expired.isEmpty();
    }

    /** Returns whether reading the visible rows is cheaper than using an index. */
    boolean areFew() {
        return !isEveryPoint() && !rows().cardinalityExceeds(view.size() / FEW_DIVISOR);
    }

    /** Returns whether stored ids differ from the application's ids. */
    boolean hasKeys() {
        return hasKeys;
    }

    /** Returns the keys that the request names, or null for all. */
    public @Nullable List<StoredIds> keys() {
        return keys;
    }

    /** Returns a value that is equal for two requests to a store only if they may see the same ids, apart from expiry. */
    Object scope() {
        return keys == null ? hidden.shards() : List.copyOf(prefixes);
    }

    /** Removes the live rows that are not visible, and possibly others that are not live. May return its argument. */
    RoaringBitmap retain(RoaringBitmap candidates) {
        return isEveryRow() ? candidates : RoaringBitmap.and(candidates, rows());
    }

    /** Returns the visible rows, all of which are live. The caller must not modify them. */
    RoaringBitmap rows() {
        if (rows == null) {
            RoaringBitmap stored = keys == null ? cache.points(view, hidden, hasKeys, meter) : pointsOfKeys();
            rows = expired.isEmpty() ? stored : RoaringBitmap.andNot(stored, expired);
        }
        return rows;
    }

    private RoaringBitmap pointsOfKeys() {
        Iterator<RoaringBitmap> parts = prefixes.stream()
                .map(prefix -> cache.pointsOfKey(view, prefix, meter))
                .iterator();
        return prefixes.size() == 1 ? parts.next() : FastAggregation.or(parts);
    }

    private PointId idOf(int row) {
        return new PointId(view.idHigh(row), view.idLow(row));
    }

    /** Walks the store's ids, without visiting many more invisible rows than there are visible ones. */
    private final class Cursor implements RowCursor {
        private static final RowCursor END = () -> StoreView.NO_ROW;

        private final boolean withKeyRecords;
        private RowCursor source;
        private long skipped;

        Cursor(PointId from, boolean withKeyRecords) {
            this.withKeyRecords = withKeyRecords;
            this.source = view.ascendingIds(from.high(), from.low(), meter);
        }

        @Override
        public int next() {
            for (int row = source.next(); row != StoreView.NO_ROW; row = source.next()) {
                if (isEveryRow()) {
                    return row;
                }
                long high = view.idHigh(row);
                if (keys != null && !prefixes.contains(high & StoredIds.PREFIX_MASK)) {
                    Long next = prefixes.higher(high);
                    source = next == null ? END : view.ascendingIds(next, 0, meter);
                } else if (hidden.contains(high, view.idLow(row))) {
                    skipHidden(row);
                } else if ((hasKeys && StoredIds.isKeyRecord(high)) ? withKeyRecords : !expired.contains(row)) {
                    return row;
                }
            }
            return StoreView.NO_ROW;
        }

        private void skipHidden(int row) {
            if (++skipped % STEPS_PER_SEEK != 0) {
                return;
            }
            if (!withKeyRecords && !rows().cardinalityExceeds(skipped / STEPS_PER_SORTED_ROW)) {
                source = sortAfter(idOf(row));
            } else if (hasKeys) {
                long nextPrefix = (view.idHigh(row) | ~StoredIds.PREFIX_MASK) + 1;
                source = nextPrefix == 0 ? END : view.ascendingIds(nextPrefix, 0, meter);
            }
        }

        private RowCursor sortAfter(PointId last) {
            List<Integer> remaining = new ArrayList<>();
            rows().forEach((int row) -> {
                meter.charge(IndexSegment.DOCUMENT_COST);
                if (idOf(row).compareTo(last) > 0) {
                    remaining.add(row);
                }
            });
            remaining.sort(Comparator.comparing(VisibleRows.this::idOf));
            Iterator<Integer> sorted = remaining.iterator();
            return () -> sorted.hasNext() ? sorted.next() : StoreView.NO_ROW;
        }
    }
}
