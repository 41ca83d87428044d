package io.grape.engine.index;

import io.grape.engine.filter.Expiry;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.vectors.model.Row;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the rows of one store that have expired and await their deletion. The time differs for every read, so it keeps the
 * rows that are due by the bounds of the current minute and second, and decides only those in between for each read.
 *
 * <p>Thread-safe: every entry is immutable, so a lost update only repeats work.
 */
final class ExpiredRowCache {
    private static final long SECOND_MS = 1_000;
    private static final long MINUTE_MS = 60_000;

    /** Up to this many payloads are faster to read than a range of the index. */
    private static final int MAX_UNINDEXED_ROWS = 16;

    private final DueRows byEndOfMinute = new DueRows();
    private final DueRows byEndOfSecond = new DueRows();
    private final DueRows byStartOfSecond = new DueRows();

    private record Entry(PayloadPath field, long timeMs, long sequence, RoaringBitmap rows) {}

    /** The rows that have expired by one time, which are updated with the writes until the time changes. */
    private static final class DueRows {
        private volatile @Nullable Entry latest;

        RoaringBitmap find(IndexView view, PayloadPath field, long timeMs, RoaringBitmap superset) throws IOException {
            Entry known = latest;
            long sequence = view.store().sequence();
            RoaringBitmap rows;
            if (known == null
                    || !known.field().equals(field)
                    || known.timeMs() != timeMs
                    || known.sequence() > sequence) {
                rows = matching(view, Expiry.condition(field, timeMs), timeMs, superset);
            } else if (known.sequence() == sequence) {
                return known.rows();
            } else {
                RoaringBitmap changed = view.changedSince(known.sequence());
                rows = RoaringBitmap.andNot(known.rows(), changed);
                rows.or(matching(view, Expiry.condition(field, timeMs), timeMs, RoaringBitmap.and(changed, superset)));
            }
            if (known == null || known.sequence() <= sequence) {
                latest = new Entry(field, timeMs, sequence, rows);
            }
            return rows;
        }
    }

    /** Returns the live rows that have expired at a time since the epoch. The caller must not modify them. */
    RoaringBitmap find(IndexView view, PayloadPath field, long nowMs) throws IOException {
        long minuteMs = nowMs - nowMs % MINUTE_MS;
        RoaringBitmap soon = byEndOfMinute.find(view, field, minuteMs + MINUTE_MS, view.allRows());
        if (soon.isEmpty()) {
            return soon;
        }

        long secondMs = nowMs - nowMs % SECOND_MS;
        RoaringBitmap imminent = byEndOfSecond.find(view, field, secondMs + SECOND_MS, soon);
        RoaringBitmap past = byStartOfSecond.find(view, field, secondMs, imminent);
        var sinceThen = new Filter.DatetimeRange(
                field, new Bounds<>(Instant.ofEpochMilli(secondMs), null, null, Instant.ofEpochMilli(nowMs)));
        return RoaringBitmap.or(past, matching(view, sinceThen, nowMs, RoaringBitmap.andNot(imminent, past)));
    }

    /** Returns the live candidates that have expired at a time. For them, that is the same as matching the range. */
    private static RoaringBitmap matching(
            IndexView view, Filter.DatetimeRange range, long timeMs, RoaringBitmap candidates) throws IOException {
        Matches matches = Matches.among(candidates);
        if (candidates.cardinalityExceeds(MAX_UNINDEXED_ROWS)) {
            matches = view.findUncached(range).and(Matches.exactly(candidates));
        }

        RoaringBitmap rows = matches.certain().clone();
        RoaringBitmap undecided = RoaringBitmap.andNot(matches.possible(), rows);
        Expiry expiry = undecided.isEmpty() ? Expiry.NEVER : Expiry.at(view.schema(), timeMs);
        view.forEachLive(undecided, Row.PAYLOAD, row -> {
            if (expiry.includes(view.store(), row, view.meter())) {
                rows.add(row);
            }
        });
        return rows;
    }
}
