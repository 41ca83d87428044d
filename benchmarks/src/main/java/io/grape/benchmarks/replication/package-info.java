/**
 * Compares Grape's replication with other Raft implementations. One client process sends opaque entries to three
 * member processes, and an entry counts once its commit is acknowledged. The systems run alternately on the same
 * machine with the same durability and, where configurable, the same idle strategy.
 *
 * <p>Start with {@code ReplicationBenchmark}, which launches the processes. The client process runs a {@code Workload}.
 */
@NullMarked
package io.grape.benchmarks.replication;

import org.jspecify.annotations.NullMarked;
