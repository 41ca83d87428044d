package io.grape.model;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import tools.jackson.databind.node.ObjectNode;

/**
 * A point to write.
 *
 * {@snippet :
 * Point.of(1, new float[] {0.9f, 0.1f}, Map.of("title", "Alien", "year", 1979));
 * Point.of(2).vector("image", 0.2f, 0.7f).vector("words", Vector.text("a quiet place"));
 * }
 *
 * @param id the point's id
 * @param vectors vectors by name; any vector of the schema may be omitted
 * @param payload a JSON object, possibly empty
 */
public record Point(PointId id, Map<String, Vector> vectors, ObjectNode payload) {
    public Point {
        vectors = Checks.sorted(vectors);
    }

    /** Returns a point without vectors or payload. */
    public static Point of(PointId id) {
        return new Point(id, Map.of(), Payloads.empty());
    }
    /** Returns a point without vectors or payload. */
    public static Point of(long id) {
        return of(PointId.of(id));
    }
    /** Returns a point without vectors or payload. */
    public static Point of(UUID id) {
        return of(PointId.of(id));
    }
    /** Returns a point with the default vector. */
    public static Point of(long id, float[] vector) {
        return of(id).vector(Vector.DEFAULT_NAME, vector);
    }
    /** Returns a point with the default vector. */
    public static Point of(UUID id, float[] vector) {
        return of(id).vector(Vector.DEFAULT_NAME, vector);
    }
    /** Returns a point with the default vector and a payload. */
    public static Point of(long id, float[] vector, Map<String, ?> payload) {
        return of(id, vector).payload(payload);
    }
    /** Returns a point with the default vector and a payload. */
    public static Point of(UUID id, float[] vector, Map<String, ?> payload) {
        return of(id, vector).payload(payload);
    }
    /** Returns a copy with the named dense vector added or replaced. */
    public Point vector(String name, float... values) {
        return vector(name, Vector.dense(values));
    }
    /** Returns a copy with the named vector added or replaced. */
    public Point vector(String name, Vector vector) {
        Map<String, Vector> changed = new HashMap<>(vectors);
        changed.put(name, vector);
        return new Point(id, changed, payload);
    }
    /** Returns a copy with the given payload, converted by {@link Payloads#of}. */
    public Point payload(Map<String, ?> payload) {
        return payload(Payloads.of(payload));
    }
    /** Returns a copy with the given payload. */
    public Point payload(ObjectNode payload) {
        return new Point(id, vectors, payload);
    }
}
