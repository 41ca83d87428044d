package io.grape.benchmarks.harness;

import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.client.collection.QueryResult;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import java.util.SplittableRandom;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Generates the points of all benchmarks. A payload depends only on the id, so every search can check its hits. */
public final class Points {
    /** Number of hits that a search requests. */
    public static final int K = VectorSet.GROUND_TRUTH_K;

    private Points() {}

    /** Returns the payload of a point, about 35 bytes of JSON. */
    public static ObjectNode payload(long id) {
        return Payloads.empty().put("title", title(id)).put("year", year(id));
    }

    /** Returns the {@code year} in the payload of a point, which cycles from 1900 to 2024. */
    public static int year(long id) {
        return 1900 + Math.floorMod(id, 125);
    }

    /** Returns the {@code title} in the payload of a point. */
    public static String title(long id) {
        return "Film " + id;
    }

    /** Returns a point with its payload. */
    public static Point of(long id, float[] vector) {
        return Point.of(id, vector).payload(payload(id));
    }

    /** Returns a uniformly random vector that depends only on the seed. */
    public static float[] randomVector(long seed, int dimension) {
        SplittableRandom random = new SplittableRandom(seed);
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = random.nextFloat() - 0.5f;
        }
        return vector;
    }

    /** Returns a query for the {@link #K} nearest points with their payloads. */
    public static QueryRequest nearest(float[] vector) {
        return QueryRequest.nearest(vector).limit(K).withPayload(PayloadSelector.ALL);
    }

    /** Returns the id of a hit, or throws {@link IllegalStateException} if its payload had the wrong title. */
    public static int checkedId(long id, String title) {
        if (!title.equals(title(id))) {
            throw new IllegalStateException("point " + id + " has the title '" + title + "', not '" + title(id) + "'");
        }
        return Math.toIntExact(id);
    }

    /** Like {@link #checkedId(long, String)}, for a parsed payload. */
    public static int checkedId(long id, JsonNode payload) {
        return checkedId(id, payload.path("title").asString(""));
    }

    /** Returns the ids of the hits, after checking their payloads. */
    public static int[] checkedIds(QueryResult result) {
        return result.hits().stream()
                .mapToInt(hit -> checkedId(hit.id().number(), hit.payload()))
                .toArray();
    }
}
