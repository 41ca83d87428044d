package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKeySelector;
import org.jspecify.annotations.Nullable;

/**
 * Counts the points that have each value of a field. Counts are exact.
 *
 * @param key path of a field with a keyword, integer, UUID or bool index
 * @param filter condition on the counted points
 * @param limit number of most frequent values to return, at least 1
 * @param shardKey the shard keys to read; null for those of the client's view, which by default are all
 */
public record FacetRequest(
        PayloadPath key, Filter filter, int limit, @Nullable ShardKeySelector shardKey) {
    public FacetRequest {
        Checks.range("limit", limit, 1, Integer.MAX_VALUE);
    }

    /** Creates a request that names no shard key. */
    public FacetRequest(PayloadPath key, Filter filter, int limit) {
        this(key, filter, limit, null);
    }

    /** Counts the 10 most frequent values at {@code path}. */
    public static FacetRequest of(String path) {
        return new FacetRequest(PayloadPath.parse(path), Filter.all(), QueryRequest.DEFAULT_LIMIT);
    }
    /** Returns a copy that counts only the points that also match {@code condition}. */
    public FacetRequest where(Filter condition) {
        return new FacetRequest(key, filter.and(condition), limit, shardKey);
    }
    /** Returns a copy with the given maximum number of values. */
    public FacetRequest limit(int limit) {
        return new FacetRequest(key, filter, limit, shardKey);
    }

    /** Returns a copy that reads only the points of the selected shard keys. */
    public FacetRequest shardKey(@Nullable ShardKeySelector shardKey) {
        return new FacetRequest(key, filter, limit, shardKey);
    }
}
