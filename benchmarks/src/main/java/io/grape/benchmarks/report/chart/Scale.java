package io.grape.benchmarks.report.chart;

import io.grape.benchmarks.report.chart.Axis.Tick;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/** Maps the values of one axis to pixel coordinates and chooses its ticks. Immutable. */
final class Scale {
    private static final int TARGET_TICK_COUNT = 6;
    private static final int MAX_DECADES_WITH_MINOR_TICKS = 2;

    private final Axis axis;
    private final double low;
    private final double high;
    private final double startPixel;
    private final double endPixel;

    private Scale(Axis axis, double low, double high, double startPixel, double endPixel) {
        this.axis = axis;
        this.low = low;
        this.high = high;
        this.startPixel = startPixel;
        this.endPixel = endPixel;
    }

    /**
     * Creates a scale that covers the given values.
     *
     * @param values values to plot; NaN is ignored
     * @param startPixel pixel coordinate of the lower bound
     * @param endPixel pixel coordinate of the upper bound
     */
    static Scale fit(Axis axis, double[] values, double startPixel, double endPixel) {
        double[] plottable = DoubleStream.concat(
                        DoubleStream.of(values), axis.ticks().stream().mapToDouble(Tick::value))
                .filter(value -> Double.isFinite(value) && (!axis.logarithmic() || value > 0))
                .toArray();
        double min = DoubleStream.of(plottable).min().orElse(axis.logarithmic() ? 1 : 0);
        double max = DoubleStream.of(plottable).max().orElse(1);
        if (axis.logarithmic()) {
            return new Scale(axis, min, max > min ? max : min * 10, startPixel, endPixel);
        }
        double step = step(Math.max(max - min, Math.abs(max) * 1e-3));
        double low = Math.floor(min / step) * step;
        double high = Math.ceil(max / step) * step;
        return new Scale(axis, low, high > low ? high : low + step, startPixel, endPixel);
    }

    /** Returns whether the value can be plotted on this scale. */
    boolean canPlot(double value) {
        return Double.isFinite(value) && (!axis.logarithmic() || value > 0);
    }

    /** Returns the pixel coordinate of a value. */
    double toPixel(double value) {
        double fraction =
                axis.logarithmic() ? Math.log(value / low) / Math.log(high / low) : (value - low) / (high - low);
        return startPixel + fraction * (endPixel - startPixel);
    }

    /** Returns the ticks in ascending order. */
    List<Tick> ticks() {
        if (!axis.ticks().isEmpty()) {
            return axis.ticks();
        }
        return axis.logarithmic() ? logarithmicTicks() : linearTicks();
    }

    private List<Tick> linearTicks() {
        double step = step(high - low);
        List<Tick> ticks = new ArrayList<>();
        for (long i = Math.round(low / step); i * step <= high + step * 1e-6; i++) {
            ticks.add(new Tick(i * step, format(i * step)));
        }
        return ticks;
    }

    private List<Tick> logarithmicTicks() {
        boolean minorTicks = Math.log10(high / low) <= MAX_DECADES_WITH_MINOR_TICKS;
        List<Tick> ticks = new ArrayList<>();
        for (int decade = (int) Math.floor(Math.log10(low)); Math.pow(10, decade) <= high; decade++) {
            for (int digit : minorTicks ? new int[] {1, 2, 5} : new int[] {1}) {
                double value = digit * Math.pow(10, decade);
                if (value >= low * (1 - 1e-9) && value <= high * (1 + 1e-9)) {
                    ticks.add(new Tick(value, format(value)));
                }
            }
        }
        return ticks;
    }

    /** Returns a tick interval of 1, 2 or 5 times a power of ten that gives about six ticks over the range. */
    private static double step(double range) {
        double rough = range / TARGET_TICK_COUNT;
        double power = Math.pow(10, Math.floor(Math.log10(rough)));
        double digit = rough / power;
        return power * (digit <= 1 ? 1 : digit <= 2 ? 2 : digit <= 5 ? 5 : 10);
    }

    /** Formats a value compactly, for example {@code 0.95}, {@code 12}, {@code 34.5k} or {@code 2M}. */
    static String format(double value) {
        double magnitude = Math.abs(value);
        if (magnitude >= 1e6) {
            return formatTrimmed(value / 1e6, 2) + "M";
        }
        if (magnitude >= 1e4) {
            return formatTrimmed(value / 1e3, 2) + "k";
        }
        return formatTrimmed(value, magnitude >= 100 ? 0 : magnitude >= 1 ? 2 : 4);
    }

    private static String formatTrimmed(double value, int decimals) {
        String text = String.format(Locale.ROOT, "%." + decimals + "f", value);
        if (text.indexOf('.') < 0) {
            return text;
        }
        int end = text.length();
        while (text.charAt(end - 1) == '0') {
            end--;
        }
        return text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end);
    }
}
