/** Compares Grape's BM25 search with Lucene's, in one process. Start at {@link io.grape.benchmarks.text.Bm25Benchmark}. */
@NullMarked
package io.grape.benchmarks.text;

import org.jspecify.annotations.NullMarked;
