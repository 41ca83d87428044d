/**
 * Plans the placement of Raft group replicas and the membership changes that move them between nodes.
 *
 * <pre>
 *   destination:  non-member -> learner -> caught up -> voter
 *   source:       voter (transfers leadership first) -> non-member -> files deleted
 * </pre>
 *
 * <p>{@link io.grape.shards.replicas.ReplicaMover} derives each step from the membership that the leader reports, so
 * a new leader can resume a move at any point. The caller submits the step to Raft with the configuration index it
 * was derived from, and the request is rejected if the configuration has changed since.
 */
@NullMarked
package io.grape.shards.replicas;

import org.jspecify.annotations.NullMarked;
