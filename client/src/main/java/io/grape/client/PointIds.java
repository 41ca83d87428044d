package io.grape.client;

import io.grape.model.PointId;
import java.util.UUID;

/**
 * An immutable list of point ids.
 *
 * <p>See {@link PointId} for the two kinds of id.
 */
public final class PointIds {
    private final long[] high;
    private final long[] low;

    private PointIds(long[] high, long[] low) {
        this.high = high;
        this.low = low;
    }

    /**
     * Creates a list of numeric ids.
     *
     * @param ids unsigned numeric ids; copied
     * @return the ids in the given order
     */
    public static PointIds of(long... ids) {
        return new PointIds(new long[ids.length], ids.clone());
    }

    /**
     * Creates a list of UUIDs.
     *
     * @param ids the UUIDs; copied
     * @return the ids in the given order
     */
    public static PointIds of(UUID... ids) {
        long[] high = new long[ids.length];
        long[] low = new long[ids.length];
        for (int i = 0; i < ids.length; i++) {
            high[i] = PointId.highOf(ids[i]);
            low[i] = ids[i].getLeastSignificantBits();
        }
        return new PointIds(high, low);
    }

    /** Returns the number of ids. */
    public int size() {
        return low.length;
    }

    long[] high() {
        return high;
    }

    long[] low() {
        return low;
    }
}
