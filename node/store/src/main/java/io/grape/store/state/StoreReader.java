package io.grape.store.state;

import io.grape.platform.HotPath;
import io.grape.vectors.PointReader;
import java.util.BitSet;
import org.agrona.DirectBuffer;

/** A reusable look-up of single points. Owned by one thread; what was found holds until the next look-up. */
public interface StoreReader extends AutoCloseable {
    /**
     * Looks a point up.
     *
     * @return whether there is one; the other methods speak of it then
     */
    @HotPath
    boolean get(long idMost, long idLeast);

    /** Begins a visit of all points. */
    void rewind();

    /** Begins a visit of all points as they are now, each exactly once; a store that cannot do that visits as {@link #rewind}. */
    default void rewindToNow() {
        rewind();
    }

    /**
     * Begins a visit of the points of some shards, and of others where the store has no lists of its rows, or not of all: the filter of
     * {@link #next(int, PointReader.IdFilter)} has to know them.
     *
     * @param shards not to be changed during the visit
     */
    default void rewindTo(BitSet shards) {
        rewind();
    }

    /**
     * Goes on to the next live point; one that lives throughout the visit is met at least once.
     *
     * @param maxRows rows that are looked at before it pauses
     */
    PointReader.Visit next(int maxRows);

    /** As {@link #next(int)}, but passes over points whose ids the filter does not take; a store may do so without reading them. */
    default PointReader.Visit next(int maxRows, PointReader.IdFilter filter) {
        for (int left = maxRows; left > 0; left--) {
            PointReader.Visit visit = next(1);
            if (visit == PointReader.Visit.END
                    || (visit == PointReader.Visit.POINT && filter.takes(idMost(), idLeast()))) {
                return visit;
            }
        }
        return PointReader.Visit.PAUSE;
    }

    /** Returns the upper half of the id of the point that {@link #next} has come to. */
    long idMost();

    /** Returns the lower half of it. */
    long idLeast();

    /** Returns the point's version. */
    long version();

    /** Returns the vector as it was put, little-endian float32 from offset 0. */
    DirectBuffer vector();

    /** Returns the payload, from offset 0; {@link #payloadLength} bytes of it are meant. */
    DirectBuffer payload();

    /** Returns the length of the payload, 0 for none. */
    int payloadLength();

    @Override
    void close();
}
