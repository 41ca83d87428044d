/**
 * Compares Grape with Qdrant on each kind of request. {@code RequestKind} lists the requests, {@code Workload} encodes them,
 * and {@code Contender} sends them to one server. The calling thread drives the benchmark.
 */
@NullMarked
package io.grape.benchmarks.queries;

import org.jspecify.annotations.NullMarked;
