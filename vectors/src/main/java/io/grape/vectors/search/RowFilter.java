package io.grape.vectors.search;

import java.util.function.IntPredicate;
import org.roaringbitmap.RoaringBitmap;

/** The rows to which a search is restricted. May be evaluated lazily, and is used by one thread. */
public interface RowFilter extends IntPredicate {
    /** Returns the approximate number of matching rows. It affects the choice of strategy, but not correctness. */
    long estimate();

    /** Returns whether {@link #rows} is already computed. Otherwise {@link #test} is assumed to be expensive. */
    boolean isExact();

    /** Returns all matching rows, computing them if necessary. The caller must not modify the result. */
    RoaringBitmap rows();

    /** Returns a filter for a bitmap, which must not change while the filter is in use. */
    static RowFilter of(RoaringBitmap rows) {
        long cardinality = rows.getLongCardinality();
        return new RowFilter() {
            @Override
            public long estimate() {
                return cardinality;
            }

            @Override
            public boolean isExact() {
                return true;
            }

            @Override
            public RoaringBitmap rows() {
                return rows;
            }

            @Override
            public boolean test(int row) {
                return rows.contains(row);
            }
        };
    }
}
