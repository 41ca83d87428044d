package io.grape.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.knowm.xchart.XYChart;

/** The data of a line chart, which XChart draws. Not thread-safe. */
public final class LineChart extends Chart {
    private final String title;
    private final Axis xAxis;
    private final Axis yAxis;
    private final Map<String, Series> series = new LinkedHashMap<>();

    /** An axis, whose label includes the unit. */
    public record Axis(String label, boolean isLogarithmic) {
        /** Returns a linear axis. */
        public static Axis linear(String label) {
            return new Axis(label, false);
        }

        /** Returns a logarithmic axis. */
        public static Axis logarithmic(String label) {
            return new Axis(label, true);
        }

        private boolean canPlot(double value) {
            return Double.isFinite(value) && (value > 0 || !isLogarithmic);
        }
    }

    private record Series(List<Double> x, List<Double> y) {}

    LineChart(String title, Axis xAxis, Axis yAxis) {
        this.title = title;
        this.xAxis = xAxis;
        this.yAxis = yAxis;
    }

    /** Appends a point to the named line, unless an axis cannot show it. */
    public void add(String name, double x, double y) {
        if (xAxis.canPlot(x) && yAxis.canPlot(y)) {
            Series line = series.computeIfAbsent(name, _ -> new Series(new ArrayList<>(), new ArrayList<>()));
            line.x().add(x);
            line.y().add(y);
        }
    }

    @Override
    boolean isEmpty() {
        return series.isEmpty();
    }

    @Override
    XYChart draw() {
        XYChart chart = new XYChart(WIDTH, HEIGHT);
        chart.setTitle(title);
        chart.setXAxisTitle(xAxis.label());
        chart.setYAxisTitle(yAxis.label());
        chart.getStyler().setXAxisLogarithmic(xAxis.isLogarithmic()).setYAxisLogarithmic(yAxis.isLogarithmic());
        series.forEach((name, line) -> chart.addSeries(name, line.x(), line.y()));
        return chart;
    }
}
