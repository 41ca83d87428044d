/** Measures the latency and the rows read of each kind of request at two collection sizes. */
@NullMarked
package io.grape.benchmarks.growth;

import org.jspecify.annotations.NullMarked;
