/**
 * Drivers that run one index engine per process, which isolates JIT profiles, heaps and caches.
 *
 * <p>All drivers, including those in C++, JavaScript and Python, take the same arguments: {@code build|serve}, base file,
 * query file, row count, query count, dimension, {@code cosine|dot|euclidean}, index directory and thread count.
 *
 * <p>In build mode, the driver builds the index and prints {@code @built wallNs cpuNs}.
 *
 * <p>In serve mode, it prints {@code @ready} and reads commands from stdin until end of input. For each {@code search
 * EF} line, it runs all queries sequentially, writes {@code results.bin} and prints {@code @done wallNs cpuNs}. The
 * file contains ten row numbers per query, followed by each query's latency in nanoseconds.
 */
@NullMarked
package io.grape.benchmarks.vectors.driver;

import org.jspecify.annotations.NullMarked;
