/**
 * Failure detection and health statuses, used for routing, placement and monitoring.
 *
 * <p>These are hints only; safety is provided by Raft. A {@link io.grape.shards.health.FailureDetector} is confined
 * to one thread, which supplies heartbeats and timestamps. {@link io.grape.shards.health.Health} derives every status
 * that users see.
 */
@NullMarked
package io.grape.shards.health;

import org.jspecify.annotations.NullMarked;
