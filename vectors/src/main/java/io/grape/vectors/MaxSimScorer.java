package io.grape.vectors;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.RowScorer;
import io.grape.vectors.query.StoreView;
import java.lang.foreign.Arena;
import java.util.Arrays;

/**
 * Sums the best similarity of each query vector to a row's vectors (Khattab and Zaharia, SIGIR 2020). A dense column
 * is the case of one vector on each side. Not thread-safe.
 */
public final class MaxSimScorer implements RowScorer {
    private final StoreView view;
    private final Column column;
    private final float[][] queries;
    private final QueryDistance distance;
    private final Row scratch = new Row();

    /** Creates a scorer as described by {@link StoreView#scorer}, whose buffers are freed with the arena. */
    public MaxSimScorer(StoreView view, Column column, float[][] query, Arena arena) {
        this.view = view;
        this.column = column;
        this.queries = Arrays.stream(query).map(float[]::clone).toArray(float[][]::new);
        this.distance = new QueryDistance(column, arena);
        for (float[] vector : queries) {
            QueryDistance.prepare(column, vector);
        }
    }

    @Override
    public float similarity(int row) {
        float[][] vectors = view.read(row, column.id(), scratch).multi(column);
        if (vectors.length == 0) {
            return Float.NaN;
        }
        double sum = 0;
        for (float[] query : queries) {
            distance.setQuery(query);
            float nearest = Float.POSITIVE_INFINITY;
            for (float[] vector : vectors) {
                nearest = Math.min(nearest, distance.to(vector));
            }
            sum -= nearest;
        }
        return Math.clamp((float) sum, -Float.MAX_VALUE, Float.MAX_VALUE);
    }
}
