/**
 * Invariant checkers that run after every simulation step. They cover the safety properties in figure 3 of the Raft
 * paper, durability on a quorum, state machine equality and the preservation of acknowledged writes.
 *
 * <p>The checkers observe nodes externally and retain the history of the whole run. Single-threaded. Start reading at
 * {@link io.grape.simulation.check.ClusterChecker}.
 */
@NullMarked
package io.grape.simulation.check;

import org.jspecify.annotations.NullMarked;
