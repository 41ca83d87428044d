/**
 * Compares Grape's vector index with Lucene, JVector, hnswlib and usearch in interleaved runs on the same vectors and
 * queries.
 *
 * <p>Called by {@code grape bench vectors} on the main thread. Each engine is accessed only through its driver
 * process and files.
 */
@NullMarked
package io.grape.benchmarks.vectors;

import org.jspecify.annotations.NullMarked;
