/**
 * Compares Grape with Qdrant on each kind of request. The classes named {@code Kinds} list the requests, a {@code Workload} encodes them,
 * and {@code Contender} sends them to one server. The calling thread drives the benchmark.
 */
@NullMarked
package io.grape.benchmarks.queries;

import org.jspecify.annotations.NullMarked;
