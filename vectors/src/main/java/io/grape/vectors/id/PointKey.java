package io.grape.vectors.id;

import io.grape.platform.HotPath;
import io.grape.platform.RowHash;
import java.util.SplittableRandom;

/** A mutable, reusable 128-bit point id. The map compares keys by their serialized bytes. Not thread-safe. */
public final class PointKey {
    /** Keeps clients from choosing ids that collide. It affects neither results nor sizes. */
    private static final long SALT = new SplittableRandom().nextLong();

    private long idHigh;
    private long idLow;

    /** Sets the id and returns this. */
    public PointKey set(long high, long low) {
        idHigh = high;
        idLow = low;
        return this;
    }

    @HotPath
    long hash() {
        return RowHash.mix(RowHash.mix(idHigh ^ SALT) + idLow);
    }

    long idHigh() {
        return idHigh;
    }

    long idLow() {
        return idLow;
    }
}
