package io.grape.engine.index;

import io.grape.model.Scalars;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.TieOrder;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the entries with the best keys, and breaks ties by ascending id. Not thread-safe. */
final class TopRows {
    private final int limit;
    private final boolean descending;
    private final TieOrder ties;
    private final PriorityQueue<Entry> worstFirst;

    /** The value orders entries whose keys are equal because they are rounded. */
    record Entry(int row, long key, Number value) {}

    TopRows(StoreView store, int limit, boolean descending) {
        this.limit = limit;
        this.descending = descending;
        this.ties = new TieOrder(store);
        this.worstFirst = new PriorityQueue<>((a, b) -> compare(b, a));
    }

    /** Orders the better entry first. */
    private int compare(Entry a, Entry b) {
        int byKey = a.key() == b.key() ? Scalars.compareNumbers(a.value(), b.value()) : Long.compare(a.key(), b.key());
        if (byKey == 0) {
            return ties.compare(a.row(), b.row());
        }
        return descending ? -byKey : byKey;
    }

    /** Returns whether an entry with this key could be kept. */
    boolean isCompetitive(long key) {
        Entry worst = worstFirst.peek();
        return worstFirst.size() < limit || (worst != null && (descending ? key >= worst.key() : key <= worst.key()));
    }

    /** Returns the worst entry that is kept, or null while there is room for any entry. */
    @Nullable
    Entry worst() {
        return worstFirst.size() < limit ? null : worstFirst.peek();
    }

    /** Offers an entry whose key is a rounded form of {@code value}. The test comes last, because it may parse a payload. */
    void offer(int row, long key, Number value, IntPredicate accepts) {
        if (!isCompetitive(key)) {
            return;
        }
        Entry entry = new Entry(row, key, value);
        if ((worstFirst.size() < limit || compare(entry, worstFirst.element()) < 0) && accepts.test(row)) {
            worstFirst.add(entry);
            if (worstFirst.size() > limit) {
                worstFirst.remove();
            }
        }
    }

    Stream<Entry> bestFirst() {
        return worstFirst.stream().sorted(this::compare);
    }
}
