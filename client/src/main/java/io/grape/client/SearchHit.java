package io.grape.client;

import io.grape.model.PointId;

/**
 * A point that matched a search. Use {@link GrapeClient#get} to fetch its vector and payload.
 *
 * @param idHigh high 64 bits of the id; zero for a numeric id
 * @param idLow low 64 bits of the id
 * @param score depending on the collection's metric, the dot product or cosine similarity (higher is better) or the
 *     Euclidean distance (lower is better)
 * @param version the point's {@linkplain StoredPoint#version() version}
 */
public record SearchHit(long idHigh, long idLow, float score, long version) {
    /** Returns the id, whether it is a number or a UUID. */
    public PointId pointId() {
        return new PointId(idHigh, idLow);
    }

    /** Returns the unsigned numeric id. For a UUID, this is only the low 64 bits. */
    public long id() {
        return idLow;
    }
}
