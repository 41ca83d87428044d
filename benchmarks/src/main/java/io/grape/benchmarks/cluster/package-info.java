/**
 * Shared support for cluster benchmarks: node processes, load generators, and resource usage and metrics readers.
 *
 * <p>{@code BenchCluster} manages the processes from a single thread. {@code OpenLoop} and {@code ClosedLoop}
 * generate load. This package does not depend on any particular benchmark.
 */
@NullMarked
package io.grape.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
