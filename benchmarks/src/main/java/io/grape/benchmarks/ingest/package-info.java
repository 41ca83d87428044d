/** Measures the file import rate. */
@NullMarked
package io.grape.benchmarks.ingest;

import org.jspecify.annotations.NullMarked;
