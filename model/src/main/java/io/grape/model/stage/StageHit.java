package io.grape.model.stage;

import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.query.Hit;
import io.grape.model.query.VectorSelector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Hit} on its way through the coordinator. The payload is parsed only if the caller reads it.
 *
 * @param id the point's id
 * @param version version of the point's last write
 * @param score the stage's score
 * @param orderValue the value by which the stage is ordered, or null
 * @param payload the selected payload fields as UTF-8 JSON; empty for none
 * @param vectors the selected vectors
 * @param groupKeys the distinct Strings and Longs by which the point is grouped
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record StageHit(
        PointId id,
        long version,
        float score,
        @Nullable Number orderValue,
        byte[] payload,
        Map<String, Vector> vectors,
        List<Object> groupKeys) {
    private static final int OBJECT_BYTES = 64;

    /** Returns a copy with the given score, which replaces any order value. */
    public StageHit rescored(float newScore) {
        return new StageHit(id, version, newScore, null, payload, vectors, groupKeys);
    }

    /** Converts this hit for the caller, keeping only the selected vectors. */
    public Hit toHit(VectorSelector selector) {
        Map<String, Vector> selected = new HashMap<>(vectors);
        selected.keySet().removeIf(name -> !selector.includes(name));
        return new Hit(id, version, score, Payloads.lazy(payload), selected, orderValue);
    }

    /** Returns the approximate size in memory. */
    public long sizeBytes() {
        long bytes = 2L * OBJECT_BYTES + payload.length;
        for (Object key : groupKeys) {
            bytes += OBJECT_BYTES + key.toString().length();
        }
        for (Vector vector : vectors.values()) {
            bytes += sizeBytes(vector);
        }
        return bytes;
    }

    /** Returns the approximate size of a vector in memory. */
    public static long sizeBytes(Vector vector) {
        return OBJECT_BYTES
                + switch (vector) {
                    case Vector.Dense dense -> (long) Float.BYTES * dense.values().length;
                    case Vector.Sparse sparse -> 2L * Float.BYTES * sparse.values().length;
                    case Vector.Multi multi -> ((long) Float.BYTES * multi.dimension() + 16) * multi.rows().length;
                    case Vector.Text text -> text.text().length();
                };
    }
}
