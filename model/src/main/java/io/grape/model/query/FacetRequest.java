package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;

/**
 * Counts the points that have each value of a field. Counts are exact.
 *
 * @param key path of a field with a keyword, integer, UUID or bool index
 * @param filter condition on the counted points
 * @param limit number of most frequent values to return, at least 1
 */
public record FacetRequest(PayloadPath key, Filter filter, int limit) {
    public FacetRequest {
        Checks.range("limit", limit, 1, Integer.MAX_VALUE);
    }
    /** Counts the 10 most frequent values at {@code path}. */
    public static FacetRequest of(String path) {
        return new FacetRequest(PayloadPath.parse(path), Filter.all(), QueryRequest.DEFAULT_LIMIT);
    }
    /** Returns a copy that counts only the points that also match {@code condition}. */
    public FacetRequest where(Filter condition) {
        return new FacetRequest(key, filter.and(condition), limit);
    }
    /** Returns a copy with the given maximum number of values. */
    public FacetRequest limit(int limit) {
        return new FacetRequest(key, filter, limit);
    }
}
