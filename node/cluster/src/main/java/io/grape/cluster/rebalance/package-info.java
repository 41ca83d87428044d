/**
 * Runs shard rebalancing on the metadata leader.
 *
 * <p>The planning logic is in {@code io.grape.shards.rebalance} and {@code io.grape.shards.planner}. This package
 * proposes the resulting commands and handles admin requests, all on the inbound agent's thread.
 */
@NullMarked
package io.grape.cluster.rebalance;

import org.jspecify.annotations.NullMarked;
