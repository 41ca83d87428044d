/**
 * Observes the problems from which {@link io.grape.shards.health.Health} is derived, and exchanges them with the other
 * nodes. Start with {@link io.grape.cluster.health.HealthMonitor}. It has a thread of its own that does no file I/O, so
 * that it keeps running when the threads that it observes do not.
 */
@NullMarked
package io.grape.cluster.health;

import org.jspecify.annotations.NullMarked;
