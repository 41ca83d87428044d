/**
 * Rebalancing on a running node: the plan of which shards groups should own, made and carried out by whoever leads group 0.
 *
 * <p>What is to be done next is decided in {@code io.grape.shards.rebalance} and {@code io.grape.shards.planner}; here it is
 * proposed, and operators are answered. Thread: the inbound agent's.
 */
@NullMarked
package io.grape.cluster.rebalance;

import org.jspecify.annotations.NullMarked;
