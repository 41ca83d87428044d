/**
 * Encodes requests, divides them among the Raft groups and follows shard migrations. Not API.
 *
 * <p>Start with {@link io.grape.client.internal.routing.RequestRouter}. A request starts on the caller's thread and
 * continues on the polling thread.
 */
@NullMarked
package io.grape.client.internal.routing;

import org.jspecify.annotations.NullMarked;
