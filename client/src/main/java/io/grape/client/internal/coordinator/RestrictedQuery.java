package io.grape.client.internal.coordinator;

import io.grape.model.query.QueryRequest;
import io.grape.model.stage.IdRestriction;
import org.jspecify.annotations.Nullable;

/**
 * A query that is ready to be evaluated.
 *
 * @param request a request whose inputs are all vectors, and whose shard keys have no fallback
 * @param restriction limits the points of the request and of its prefetches, or null
 */
record RestrictedQuery(QueryRequest request, @Nullable IdRestriction restriction) {}
