package io.grape.model.query;

import io.grape.model.key.ShardKeySelector;
import org.jspecify.annotations.Nullable;

/**
 * Where the point ids in a query are resolved to vectors.
 *
 * @param collection name or alias of a collection
 * @param vector name of a vector in it, or null for the name that the query uses
 * @param shardKey the shard keys to read; null for those of the query, if the collection has custom sharding
 */
public record LookupFrom(
        String collection,
        @Nullable String vector,
        @Nullable ShardKeySelector shardKey) {

    /** Creates a source that names no shard key. */
    public LookupFrom(String collection, @Nullable String vector) {
        this(collection, vector, null);
    }

    /** Returns a copy that reads only the points of the selected shard keys. */
    public LookupFrom shardKey(@Nullable ShardKeySelector shardKey) {
        return new LookupFrom(collection, vector, shardKey);
    }
}
