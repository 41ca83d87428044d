/**
 * Benchmark reports: Markdown tables, JSON result files and a description of the machine.
 *
 * <p>Independent of any particular benchmark. Not thread-safe.
 */
@NullMarked
package io.grape.benchmarks.report;

import org.jspecify.annotations.NullMarked;
