/**
 * Chaos tests against real node processes. A seeded schedule injects crashes, pauses, partitions, clock and disk
 * faults, and shard migrations while clients read and write. The run then checks that the history is linearizable and
 * that no acknowledged write was lost.
 *
 * <p>Start with {@code ChaosRun}, which drives the test from one thread. Each client has its own thread.
 */
@NullMarked
package io.grape.chaos;

import org.jspecify.annotations.NullMarked;
