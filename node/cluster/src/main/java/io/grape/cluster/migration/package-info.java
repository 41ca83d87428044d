/**
 * Drives shard migrations by proposing each step to the source, destination or metadata group. Runs on the pipeline
 * thread.
 *
 * <p>{@code io.grape.shards.migration} defines the protocol; {@code io.grape.store.migration} reads and stores the
 * rows.
 */
@NullMarked
package io.grape.cluster.migration;

import org.jspecify.annotations.NullMarked;
