package io.grape.model.query;

import org.jspecify.annotations.Nullable;

/**
 * Where the point ids in a query are resolved to vectors.
 *
 * @param collection name or alias of a collection
 * @param vector name of a vector in it, or null for the name that the query uses
 */
public record LookupFrom(String collection, @Nullable String vector) {}
