package io.grape.client;

import io.grape.model.PointId;
import org.jspecify.annotations.Nullable;

/**
 * A point read from a collection, or a placeholder for an id that does not exist.
 *
 * <p>The caller owns the arrays. As in any record, {@code equals} compares them by identity.
 *
 * @param idHigh high 64 bits of the id; zero for a numeric id
 * @param idLow low 64 bits of the id
 * @param version a number that increases with every write to the point, for use with {@link PointBatch#ifVersion}, or
 *     {@link #ABSENT}; equal to the write's log index if the shard has never migrated
 * @param vector the vector; {@code null} if the point does not exist or vectors were not requested
 * @param payload the payload; {@code null} if the point does not exist, has no payload, or vectors were not requested
 */
@SuppressWarnings("ArrayRecordComponent")
public record StoredPoint(long idHigh, long idLow, long version, float @Nullable [] vector, byte @Nullable [] payload) {
    /** The version reported for a point that does not exist. */
    public static final long ABSENT = -1;

    /** Returns the id, whether it is a number or a UUID. */
    public PointId pointId() {
        return new PointId(idHigh, idLow);
    }

    /** Returns the unsigned numeric id. For a UUID, this is only the low 64 bits. */
    public long id() {
        return idLow;
    }

    /** Returns whether the point exists. */
    public boolean isPresent() {
        return version != ABSENT;
    }
}
