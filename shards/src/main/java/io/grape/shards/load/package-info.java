/**
 * Per-shard load measurement for monitoring and rebalancing.
 *
 * <p>The read and write paths update {@link io.grape.shards.load.ShardCounters}. A
 * {@link io.grape.shards.load.ShardLoadTracker}, confined to one thread, converts counts into moving averages.
 */
@NullMarked
package io.grape.shards.load;

import org.jspecify.annotations.NullMarked;
