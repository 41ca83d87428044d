package io.grape.engine.index;

import org.roaringbitmap.RoaringBitmap;

/**
 * Lower and upper bounds on the rows that match a condition. Neither bitmap may be modified.
 *
 * @param certain rows that match if they are live
 * @param possible a superset of {@code certain} and of the live rows that match
 */
record Matches(RoaringBitmap certain, RoaringBitmap possible) {
    static Matches exactly(RoaringBitmap rows) {
        return new Matches(rows, rows);
    }

    static Matches among(RoaringBitmap rows) {
        return new Matches(new RoaringBitmap(), rows);
    }

    Matches or(Matches other) {
        return new Matches(RoaringBitmap.or(certain, other.certain), RoaringBitmap.or(possible, other.possible));
    }

    Matches and(Matches other) {
        return new Matches(RoaringBitmap.and(certain, other.certain), RoaringBitmap.and(possible, other.possible));
    }

    /** Combines these bounds with other bounds on the same rows. */
    Matches tighten(Matches other) {
        return new Matches(RoaringBitmap.or(certain, other.certain), RoaringBitmap.and(possible, other.possible));
    }

    Matches complementIn(RoaringBitmap all) {
        return new Matches(RoaringBitmap.andNot(all, possible), RoaringBitmap.andNot(all, certain));
    }

    /** Returns bounds that say nothing about the given rows. */
    Matches recheck(RoaringBitmap rows) {
        return rows.isEmpty()
                ? this
                : new Matches(RoaringBitmap.andNot(certain, rows), RoaringBitmap.or(possible, rows));
    }

    long sizeBytes() {
        return certain.getLongSizeInBytes() + possible.getLongSizeInBytes();
    }
}
