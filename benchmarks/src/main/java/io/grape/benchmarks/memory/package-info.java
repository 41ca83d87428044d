/**
 * Measures allocation, garbage collection and memory growth of nodes under a long, steady load.
 *
 * <p>The calling thread samples the nodes. Writes and searches have a thread each.
 */
@NullMarked
package io.grape.benchmarks.memory;

import org.jspecify.annotations.NullMarked;
