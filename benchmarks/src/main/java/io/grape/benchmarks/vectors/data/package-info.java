/** Benchmark datasets and their ground truth, stored as flat files that a driver in any language can memory-map. */
@NullMarked
package io.grape.benchmarks.vectors.data;

import org.jspecify.annotations.NullMarked;
