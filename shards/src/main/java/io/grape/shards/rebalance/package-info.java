/**
 * Replicated state and progress tracking for shard rebalancing.
 *
 * <p>The metadata group stores the planned moves. Its leader evaluates
 * {@link io.grape.shards.rebalance.RebalanceProgress} and starts the migrations that are due. This package does no
 * I/O.
 */
@NullMarked
package io.grape.shards.rebalance;

import org.jspecify.annotations.NullMarked;
