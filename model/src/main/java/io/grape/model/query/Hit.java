package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * A point returned by a read.
 *
 * @param id the point's id
 * @param version version of the point's last write, for compare-and-set
 * @param score the query's score; 1 for reads that compute none
 * @param payload the selected payload fields; empty if none were selected
 * @param vectors the selected vectors, by name
 * @param orderValue the Long, BigInteger or Double that the read is ordered by, in epoch microseconds for a datetime; or null
 * @param shardKey the point's shard key; null unless the collection has custom sharding
 * @param prefetch one entry per prefetch, which is empty if that did not return the point; none unless the query
 *     {@linkplain QueryRequest#withPrefetchScores(boolean) asks for them}
 */
public record Hit(
        PointId id,
        long version,
        float score,
        ObjectNode payload,
        Map<String, Vector> vectors,
        @Nullable Number orderValue,
        @Nullable ShardKey shardKey,
        List<Optional<PrefetchScore>> prefetch) {
    public Hit {
        vectors = Checks.sorted(vectors);
    }

    /** Creates a hit without a shard key. */
    public Hit(
            PointId id,
            long version,
            float score,
            ObjectNode payload,
            Map<String, Vector> vectors,
            @Nullable Number orderValue) {
        this(id, version, score, payload, vectors, orderValue, null, List.of());
    }

    /** Returns the default dense vector; throws {@link IllegalStateException} if the hit does not carry it. */
    public float[] vector() {
        return vector(Vector.DEFAULT_NAME);
    }
    /** Returns the named dense vector; throws {@link IllegalStateException} if the hit does not carry it. */
    public float[] vector(String name) {
        if (vectors.get(name) instanceof Vector.Dense dense) {
            return dense.values();
        }
        throw new IllegalStateException("hit " + id + " carries no dense vector " + Checks.quote(name)
                + (vectors.containsKey(name) ? "; read that kind from vectors()" : "; request it with withVectors"));
    }
    /** Returns a copy with the given score. */
    public Hit score(float score) {
        return new Hit(id, version, score, payload, vectors, orderValue, shardKey, prefetch);
    }

    /** Returns a copy with the given payload. */
    public Hit payload(ObjectNode payload) {
        return new Hit(id, version, score, payload, vectors, orderValue, shardKey, prefetch);
    }

    /** Returns a copy with the given vectors. */
    public Hit vectors(Map<String, Vector> vectors) {
        return new Hit(id, version, score, payload, vectors, orderValue, shardKey, prefetch);
    }
}
