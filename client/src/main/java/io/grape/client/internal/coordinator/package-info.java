/**
 * The query coordinator, which splits a read into stages that groups can execute and merges their results. It is
 * sequential, blocking code that never runs on the polling thread. Start with
 * {@link io.grape.client.internal.coordinator.Coordinator}; applications call it through {@code CollectionClient}.
 */
@NullMarked
package io.grape.client.internal.coordinator;

import org.jspecify.annotations.NullMarked;
