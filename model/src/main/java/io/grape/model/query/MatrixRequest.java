package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;

/**
 * Samples points and finds the nearest neighbours of each within the sample.
 *
 * @param sample number of points to sample, at least 2
 * @param limit number of neighbours per point, at least 1
 * @param using name of the vector to compare
 * @param filter condition on the sampled points
 */
public record MatrixRequest(int sample, int limit, String using, Filter filter) {
    public MatrixRequest {
        Checks.range("sample", sample, 2, Integer.MAX_VALUE);
        Checks.range("limit", limit, 1, Integer.MAX_VALUE);
    }
    /** Samples from all points and compares the default vector. */
    public static MatrixRequest of(int sample, int limit) {
        return new MatrixRequest(sample, limit, Vector.DEFAULT_NAME, Filter.all());
    }
    /** Returns a copy that samples only the points that also match {@code condition}. */
    public MatrixRequest where(Filter condition) {
        return new MatrixRequest(sample, limit, using, filter.and(condition));
    }
    /** Returns a copy that compares the named vector. */
    public MatrixRequest using(String using) {
        return new MatrixRequest(sample, limit, using, filter);
    }
}
