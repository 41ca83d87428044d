package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.Query.OrderBy;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of points. Pages share no snapshot.
 *
 * @param filter condition on the points
 * @param offset inclusive first id, which need not exist; null for the first page
 * @param limit maximum number of points, at least 1; exceeded only if more shard keys than that share one id
 * @param orderBy order by a payload field, which excludes an offset; null for ascending id
 * @param withPayload payload fields to return
 * @param withVectors vectors to return
 * @param shardKey the shard keys to read; null for those of the client's view, which by default are all
 */
public record ScrollRequest(
        Filter filter,
        @Nullable PointId offset,
        int limit,
        @Nullable OrderBy orderBy,
        PayloadSelector withPayload,
        VectorSelector withVectors,
        @Nullable ShardKeySelector shardKey) {
    public ScrollRequest {
        Checks.range("limit", limit, 1, Integer.MAX_VALUE);
        if (offset != null && orderBy != null) {
            throw ModelException.badRequest(
                    "a scroll with order_by cannot have an offset; page with start_from instead");
        }
    }

    /** Creates a request that names no shard key. */
    public ScrollRequest(
            Filter filter,
            @Nullable PointId offset,
            int limit,
            @Nullable OrderBy orderBy,
            PayloadSelector withPayload,
            VectorSelector withVectors) {
        this(filter, offset, limit, orderBy, withPayload, withVectors, null);
    }

    /** Reads the first 10 points, with payloads and without vectors. */
    public static ScrollRequest all() {
        return where(Filter.all());
    }
    /** Reads the first 10 matching points, with payloads and without vectors. */
    public static ScrollRequest where(Filter filter) {
        return new ScrollRequest(
                filter, null, QueryRequest.DEFAULT_LIMIT, null, PayloadSelector.ALL, VectorSelector.NONE);
    }
    /** Returns a copy that starts at the given id, inclusive. */
    public ScrollRequest offset(@Nullable PointId offset) {
        return new ScrollRequest(filter, offset, limit, orderBy, withPayload, withVectors, shardKey);
    }

    /** Returns a copy with the given page size. */
    public ScrollRequest limit(int limit) {
        return new ScrollRequest(filter, offset, limit, orderBy, withPayload, withVectors, shardKey);
    }

    /** Returns a copy ordered by a payload field. */
    public ScrollRequest orderBy(@Nullable OrderBy orderBy) {
        return new ScrollRequest(filter, offset, limit, orderBy, withPayload, withVectors, shardKey);
    }

    /** Returns a copy that returns the selected payload fields. */
    public ScrollRequest withPayload(PayloadSelector withPayload) {
        return new ScrollRequest(filter, offset, limit, orderBy, withPayload, withVectors, shardKey);
    }

    /** Returns a copy that returns the selected vectors. */
    public ScrollRequest withVectors(VectorSelector withVectors) {
        return new ScrollRequest(filter, offset, limit, orderBy, withPayload, withVectors, shardKey);
    }

    /** Returns a copy that reads only the points of the selected shard keys. */
    public ScrollRequest shardKey(@Nullable ShardKeySelector shardKey) {
        return new ScrollRequest(filter, offset, limit, orderBy, withPayload, withVectors, shardKey);
    }
}
