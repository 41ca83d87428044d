/**
 * Node processes with injectable network, disk, clock and code faults.
 *
 * <p>{@code ChaosCluster} controls the nodes from a single thread of the test process. {@code ChaosNode} is the main
 * class of each node, whose threads read the active faults from {@code NodeFaults}. {@code Mutant} injects known
 * bugs.
 */
@NullMarked
package io.grape.benchmarks.chaos.nodes;

import org.jspecify.annotations.NullMarked;
