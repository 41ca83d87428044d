/**
 * Measures allocation, garbage collection and memory growth of nodes under a long, steady load.
 *
 * <p>The calling thread drives the benchmark and sends writes; a second thread sends searches.
 */
@NullMarked
package io.grape.benchmarks.memory;

import org.jspecify.annotations.NullMarked;
