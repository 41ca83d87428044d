/** Measures the effect of concurrent ingest on search latency, in a single process without replication. */
@NullMarked
package io.grape.benchmarks.searchunderingest;

import org.jspecify.annotations.NullMarked;
