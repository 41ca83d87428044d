/**
 * Measures client latency and data transfer rates while a cluster scales out and in, and verifies that no data is
 * lost.
 *
 * <p>The calling thread changes the cluster. Writes and searches have a thread each.
 */
@NullMarked
package io.grape.benchmarks.scaleout;

import org.jspecify.annotations.NullMarked;
