/**
 * Compares two runs of a benchmark, using the variation between rounds to separate changes from noise.
 *
 * <p>Reads the JSON output of {@code Report} and JMH. Runs on the calling thread.
 */
@NullMarked
package io.grape.benchmarks.report.compare;

import org.jspecify.annotations.NullMarked;
