/**
 * Renders line charts as SVG that is readable on light and dark backgrounds.
 *
 * <p>Output is deterministic and independent of any particular benchmark. Rendering runs on the calling thread.
 */
@NullMarked
package io.grape.benchmarks.report.chart;

import org.jspecify.annotations.NullMarked;
