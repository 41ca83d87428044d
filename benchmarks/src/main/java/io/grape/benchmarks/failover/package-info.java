/**
 * Recovery benchmarks: failover time after a leader is killed, isolated or paused, and the catch-up time of a lagging
 * node.
 *
 * <p>One thread injects faults and measures. {@code SteadyWriter} writes on its own thread.
 */
@NullMarked
package io.grape.benchmarks.failover;

import org.jspecify.annotations.NullMarked;
