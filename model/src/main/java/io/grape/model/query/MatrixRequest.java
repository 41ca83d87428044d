package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKeySelector;
import org.jspecify.annotations.Nullable;

/**
 * Samples points and finds the nearest neighbours of each within the sample.
 *
 * @param sample number of points to sample, at least 2
 * @param limit number of neighbours per point, at least 1
 * @param using name of the vector to compare
 * @param filter condition on the sampled points
 * @param shardKey the shard keys to read; null for those of the client's view, which by default are all
 */
public record MatrixRequest(
        int sample,
        int limit,
        String using,
        Filter filter,
        @Nullable ShardKeySelector shardKey) {
    public MatrixRequest {
        Checks.range("sample", sample, 2, Integer.MAX_VALUE);
        Checks.range("limit", limit, 1, Integer.MAX_VALUE);
    }

    /** Creates a request that names no shard key. */
    public MatrixRequest(int sample, int limit, String using, Filter filter) {
        this(sample, limit, using, filter, null);
    }

    /** Samples from all points and compares the default vector. */
    public static MatrixRequest of(int sample, int limit) {
        return new MatrixRequest(sample, limit, Vector.DEFAULT_NAME, Filter.all());
    }
    /** Returns a copy that samples only the points that also match {@code condition}. */
    public MatrixRequest where(Filter condition) {
        return new MatrixRequest(sample, limit, using, filter.and(condition), shardKey);
    }
    /** Returns a copy that compares the named vector. */
    public MatrixRequest using(String using) {
        return new MatrixRequest(sample, limit, using, filter, shardKey);
    }

    /** Returns a copy that reads only the points of the selected shard keys. */
    public MatrixRequest shardKey(@Nullable ShardKeySelector shardKey) {
        return new MatrixRequest(sample, limit, using, filter, shardKey);
    }
}
