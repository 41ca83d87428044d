package io.grape.model.stage;

import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.query.Hit;
import io.grape.model.query.PrefetchScore;
import io.grape.model.query.VectorSelector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Hit} on its way through the coordinator. The payload is parsed only if the caller reads it.
 *
 * @param id the point's stored id, which is unique in the collection
 * @param version version of the point's last write
 * @param score the stage's score
 * @param orderValue the value by which the stage is ordered, or null
 * @param payload the selected payload fields as UTF-8 JSON; empty for none
 * @param vectors the selected vectors
 * @param groupKeys the distinct Strings and Longs by which the point is grouped
 * @param keyedId the shard key and the application's id; null without custom sharding
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record StageHit(
        PointId id,
        long version,
        float score,
        @Nullable Number orderValue,
        byte[] payload,
        Map<String, Vector> vectors,
        List<Object> groupKeys,
        @Nullable KeyedId keyedId) {
    private static final int OBJECT_BYTES = 64;

    /** Adds to vectors that start as {@code Map.of()}. Most hits have one, and {@link Hit} need not copy such a map. */
    public static Map<String, Vector> with(Map<String, Vector> vectors, String name, Vector vector) {
        if (vectors.isEmpty()) {
            return Map.of(name, vector);
        }
        Map<String, Vector> extended = vectors instanceof HashMap ? vectors : new HashMap<>(vectors);
        extended.put(name, vector);
        return extended;
    }

    /** Returns the id that the application gave the point. */
    public PointId pointId() {
        return keyedId == null ? id : keyedId.id();
    }

    /** Returns the point's place in id order. */
    public IdPosition position() {
        return new IdPosition(pointId(), keyedId == null ? 0 : id.high() & StoredIds.PREFIX_MASK);
    }

    /** Returns a copy with the given score and order value. */
    public StageHit rescored(float newScore, @Nullable Number newOrderValue) {
        return new StageHit(id, version, newScore, newOrderValue, payload, vectors, groupKeys, keyedId);
    }

    /** Converts this hit for the caller, keeping only the selected vectors. */
    public Hit toHit(VectorSelector selector) {
        return toHit(selector, List.of());
    }

    /** Like {@link #toHit(VectorSelector)}, with the point's scores in the prefetches. */
    public Hit toHit(VectorSelector selector, List<Optional<PrefetchScore>> prefetch) {
        Map<String, Vector> selected = vectors;
        if (!vectors.isEmpty() && !selector.all()) {
            selected = new HashMap<>(vectors);
            selected.keySet().removeIf(name -> !selector.includes(name));
        }
        ShardKey key = keyedId == null ? null : keyedId.key();
        return new Hit(pointId(), version, score, Payloads.lazy(payload), selected, orderValue, key, prefetch);
    }

    /** Returns the approximate size in memory. */
    public long sizeBytes() {
        long bytes = 2L * OBJECT_BYTES + payload.length;
        if (keyedId != null) {
            bytes += OBJECT_BYTES + keyedId.key().toBytes().length;
        }
        for (Object key : groupKeys) {
            bytes += OBJECT_BYTES + key.toString().length();
        }
        for (Map.Entry<String, Vector> vector : vectors.entrySet()) {
            bytes += sizeBytes(vector.getValue());
        }
        return bytes;
    }

    /** Returns the approximate size of a vector in memory. */
    public static long sizeBytes(Vector vector) {
        return OBJECT_BYTES + componentBytes(vector);
    }

    static long componentBytes(Vector vector) {
        return switch (vector) {
            case Vector.Dense dense -> (long) Float.BYTES * dense.values().length;
            case Vector.Sparse sparse -> 2L * Float.BYTES * sparse.values().length;
            case Vector.Multi multi -> ((long) Float.BYTES * multi.dimension() + 16) * multi.rows().length;
            case Vector.Text text -> text.text().length();
            case Vector.Document document -> throw document.rejection();
        };
    }
}
