package io.grape.cli.recall;

import io.grape.client.CollectionClient;
import io.grape.client.collection.QueryResult;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import java.util.List;

/**
 * Generates queries that resemble a collection's vectors but are not among them.
 *
 * <p>A stored vector overstates recall even if its own point is not counted, because the graph links that point
 * directly to the right answers.
 */
public final class QuerySampler {
    private static final int NEIGHBOURHOOD_POINTS = 32;

    private QuerySampler() {}

    /** Returns one query for the dense vector {@code using} near each of up to {@code count} random points. */
    public static List<Vector> sample(CollectionClient collection, String using, int count) {
        QueryRequest centres =
                QueryRequest.sample().where(Filter.hasVector(using)).limit(count);
        return vectors(collection, using, centres).stream()
                .map(centre ->
                        QueryRequest.nearest(centre).using(using).exact(true).limit(NEIGHBOURHOOD_POINTS))
                .map(request -> vectors(collection, using, request))
                .filter(neighbourhood -> !neighbourhood.isEmpty())
                .<Vector>map(neighbourhood -> Vector.dense(blend(neighbourhood)))
                .toList();
    }

    /**
     * Adds the vectors' deviations from their mean to that mean, with alternating signs. Dividing by the square root
     * of their number gives the result about the same spread as a real vector; the mean alone would be too central.
     */
    static float[] blend(List<float[]> vectors) {
        int count = vectors.size();
        float[] query = new float[vectors.getFirst().length];
        for (int component = 0; component < query.length; component++) {
            double mean = 0;
            for (float[] vector : vectors) {
                mean += (double) vector[component] / count;
            }
            double deviation = 0;
            for (int i = 0; i < count; i++) {
                deviation += (i % 2 == 0 ? -1 : 1) * (vectors.get(i)[component] - mean);
            }
            query[component] = (float) (mean + deviation / Math.sqrt(count));
        }
        return query;
    }

    private static List<float[]> vectors(CollectionClient collection, String using, QueryRequest request) {
        QueryResult result =
                collection.query(request.withPayload(PayloadSelector.NONE).withVectors(VectorSelector.of(using)));
        return result.hits().stream().map(hit -> hit.vector(using)).toList();
    }
}
