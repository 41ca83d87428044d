/**
 * Measures searches on a new server while its data changes. Start with {@code StreamingBenchmark}.
 *
 * <p>A {@code Runbook} lists the writes. {@code StreamingRun} sends them from the calling thread, while other threads
 * search and sample the server's resources. Recall is computed afterwards, so that it takes no CPU from the server.
 */
@NullMarked
package io.grape.benchmarks.streaming;

import org.jspecify.annotations.NullMarked;
