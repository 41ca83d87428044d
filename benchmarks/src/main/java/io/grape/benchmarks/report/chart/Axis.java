package io.grape.benchmarks.report.chart;

import java.util.List;

/**
 * One axis of a chart.
 *
 * @param label axis label, including the unit
 * @param logarithmic whether the scale is logarithmic, in which case only positive values are drawn
 * @param ticks tick marks; empty to choose them automatically
 */
public record Axis(String label, boolean logarithmic, List<Tick> ticks) {
    /**
     * A tick mark.
     *
     * @param value data value at the tick
     * @param text tick label
     */
    public record Tick(double value, String text) {}

    /** Makes a defensive copy of the ticks. */
    public Axis {
        ticks = List.copyOf(ticks);
    }

    /** Returns a linear axis with automatic ticks. */
    public static Axis linear(String label) {
        return new Axis(label, false, List.of());
    }

    /** Returns a logarithmic axis with automatic ticks. */
    public static Axis logarithmic(String label) {
        return new Axis(label, true, List.of());
    }

    /**
     * Returns a percentile axis on which 90, 99 and 99.9 are equally spaced. Use {@link #percentile} to compute
     * coordinates.
     */
    public static Axis percentiles() {
        return new Axis(
                "percentile",
                true,
                List.of(
                        new Tick(percentile(0), "0"),
                        new Tick(percentile(50), "50"),
                        new Tick(percentile(90), "90"),
                        new Tick(percentile(99), "99"),
                        new Tick(percentile(99.9), "99.9"),
                        new Tick(percentile(99.99), "99.99")));
    }

    /** Returns the coordinate of a percentile in the range [0, 100) on the percentile axis. */
    public static double percentile(double percentile) {
        return 100 / (100 - percentile);
    }
}
