package io.grape.simulation.workload;

import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.query.Hit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The model of a point in the document workload. Every edit adds its number to the sum and appends it to the log, so a
 * read reveals which edits were applied, and in what order.
 *
 * @param id the point id, which the payload repeats for filters
 * @param sum the sum of the log
 * @param log the numbers of the applied edits
 * @param tag a keyword, or null
 * @param vectors the first component of each vector, by name
 */
record Document(
        long id, long sum, List<Integer> log, @Nullable String tag, Map<String, Float> vectors) {
    static final String ID = "id";
    static final String SUM = "sum";
    static final String LOG = "log";
    static final String TAG = "tag";

    /** A vector that schema changes add and drop, so that any point may have lost it. */
    static final String OPTIONAL_VECTOR = "optional";

    static Document initial(long id) {
        return new Document(id, 0, List.of(), null, Map.of(Vector.DEFAULT_NAME, 0f));
    }

    static Document of(Hit hit) {
        JsonNode payload = hit.payload();
        Map<String, Float> vectors = new TreeMap<>();
        hit.vectors().keySet().forEach(name -> vectors.put(name, hit.vector(name)[0]));
        return new Document(
                payload.path(ID).asLong(-1),
                payload.path(SUM).asLong(-1),
                payload.path(LOG).valueStream().map(JsonNode::intValue).toList(),
                payload.has(TAG) ? payload.path(TAG).stringValue() : null,
                vectors);
    }

    Document withEdit(int number) {
        return new Document(
                id, sum + number, Stream.concat(log.stream(), Stream.of(number)).toList(), tag, vectors);
    }

    Document withTag(@Nullable String value) {
        return new Document(id, sum, log, value, vectors);
    }

    Document withVector(String name, @Nullable Float value) {
        Map<String, Float> changed = new TreeMap<>(vectors);
        changed.compute(name, (_, _) -> value);
        return new Document(id, sum, log, tag, changed);
    }

    Map<String, Object> payload() {
        // Sorted, because the order of Map.of differs between JVM runs.
        Map<String, Object> members = new TreeMap<>(Map.of(ID, id, SUM, sum, LOG, log));
        if (tag != null) {
            members.put(TAG, tag);
        }
        return members;
    }

    Point toPoint() {
        Point point = Point.of(id).payload(payload());
        for (Map.Entry<String, Float> vector : vectors.entrySet()) {
            point = point.vector(vector.getKey(), vector.getValue(), 0);
        }
        return point;
    }
}
