/**
 * The harness of the cluster benchmarks.
 *
 * <p>A benchmark is one class that extends {@code ClusterBenchmark}, declares its options as fields and is listed in
 * {@code BenchCommand}. It starts nodes with {@code BenchCluster}, writes and searches through {@code BenchCollection},
 * generates requests with {@code Load}, and samples the nodes with {@code ProcStat} and {@code Scrape}.
 * {@code IsolationBenchmark} is a short example.
 *
 * <p>One thread drives a benchmark. Concurrent work runs in a {@code BackgroundTask}.
 */
@NullMarked
package io.grape.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
