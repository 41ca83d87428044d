/**
 * Node processes with injectable network, disk, clock and code faults, for chaos tests and benchmarks.
 *
 * <p>{@code FaultyCluster} controls the nodes from a single thread of the test process. {@code FaultyNode} is the main
 * class of each node, whose threads read the active faults from {@code NodeFaults}. {@code Mutant} injects known
 * bugs.
 */
@NullMarked
package io.grape.testbed;

import org.jspecify.annotations.NullMarked;
