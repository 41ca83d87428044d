/**
 * Measures client latency and data transfer rates while a cluster scales out and in, and verifies that no data is
 * lost.
 *
 * <p>The calling thread drives the benchmark and sends searches. Writes and admin operations run on separate threads.
 */
@NullMarked
package io.grape.benchmarks.scaleout;

import org.jspecify.annotations.NullMarked;
