package io.grape.store.state;

import io.grape.platform.HotPath;
import io.grape.vectors.PointReader;
import java.util.BitSet;
import org.agrona.DirectBuffer;

/**
 * A reusable cursor for point lookups and scans. The current point is valid until the cursor moves. Not thread-safe.
 */
public interface StoreReader extends AutoCloseable {
    /**
     * Looks up a point by id.
     *
     * @return whether the point exists, in which case it becomes the current point
     */
    @HotPath
    boolean get(long idHigh, long idLow);

    /** Starts a scan of all points. */
    void rewind();

    /**
     * Starts a scan that visits each point of the current read snapshot exactly once. Stores without snapshots fall
     * back to {@link #rewind}.
     */
    default void rewindToSnapshot() {
        rewind();
    }

    /**
     * Starts a scan of the given shards. If the shard-to-row index is missing or incomplete, the scan includes other
     * shards too, so filter it with {@link #next(int, PointReader.IdFilter)}.
     *
     * @param shards shards to scan; must not be modified during the scan
     */
    default void rewindTo(BitSet shards) {
        rewind();
    }

    /**
     * Advances to the next live point. A point that exists throughout the scan is visited at least once.
     *
     * @param maxRows maximum number of rows to examine before returning {@code PAUSE}
     */
    PointReader.IterationResult next(int maxRows);

    /** Like {@link #next(int)}, but skips points that the filter rejects, possibly without reading them. */
    default PointReader.IterationResult next(int maxRows, PointReader.IdFilter filter) {
        for (int remaining = maxRows; remaining > 0; remaining--) {
            PointReader.IterationResult visit = next(1);
            if (visit == PointReader.IterationResult.END
                    || (visit == PointReader.IterationResult.POINT && filter.accepts(idHigh(), idLow()))) {
                return visit;
            }
        }
        return PointReader.IterationResult.PAUSE;
    }

    /** Returns the high 64 bits of the id of the point found by {@link #next}. */
    long idHigh();

    /** Returns the low 64 bits of the id of the point found by {@link #next}. */
    long idLow();

    /** Returns the point's version. */
    long version();

    /** Returns the original vector as little-endian float32 values at offset 0. */
    DirectBuffer vector();

    /** Returns a buffer whose first {@link #payloadLength} bytes are the payload. */
    DirectBuffer payload();

    /** Returns the length of the payload, 0 for none. */
    int payloadLength();

    @Override
    void close();
}
