package io.grape.benchmarks.report.chart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/**
 * A line chart, such as throughput against recall or latency by percentile.
 *
 * @param title chart title
 * @param x horizontal axis
 * @param y vertical axis
 * @param series lines to draw; colours repeat after eight
 */
public record LineChart(String title, Axis x, Axis y, List<Series> series) {
    /**
     * One line of the chart.
     *
     * @param name legend label
     * @param points data points in drawing order
     */
    public record Series(String name, List<Point> points) {
        /** Makes a defensive copy of the points. */
        public Series {
            points = List.copyOf(points);
        }
    }

    /**
     * A data point with an optional error bar.
     *
     * @param x value on the horizontal axis
     * @param y median across rounds; skipped if NaN, or if not positive on a logarithmic axis
     * @param low minimum across rounds, or NaN for a single round
     * @param high maximum across rounds, or NaN for a single round
     */
    public record Point(double x, double y, double low, double high) {
        /** Creates a point without an error bar. */
        public Point(double x, double y) {
            this(x, y, Double.NaN, Double.NaN);
        }
    }

    /** Makes a defensive copy of the series. */
    public LineChart {
        series = List.copyOf(series);
    }

    /** Returns the chart as an SVG document. */
    public String svg() {
        Canvas canvas = new Canvas(title, series.stream().map(Series::name).toList());
        List<Point> allPoints =
                series.stream().flatMap(line -> line.points().stream()).toList();
        Scale horizontal = Scale.fit(x, allPoints.stream().mapToDouble(Point::x).toArray(), Canvas.LEFT, Canvas.RIGHT);
        double[] yValues = allPoints.stream()
                .flatMapToDouble(point -> DoubleStream.of(point.y(), point.low(), point.high()))
                .toArray();
        Scale vertical = Scale.fit(y, yValues, Canvas.BOTTOM, Canvas.TOP);
        canvas.horizontalAxis(horizontal, x.label());
        canvas.verticalAxis(vertical, y.label());
        for (int i = 0; i < series.size(); i++) {
            draw(canvas, i, horizontal, vertical);
        }
        return canvas.finish();
    }

    private void draw(Canvas canvas, int index, Scale horizontal, Scale vertical) {
        Series line = series.get(index);
        List<Point> visible = line.points().stream()
                .filter(point -> horizontal.canPlot(point.x()) && vertical.canPlot(point.y()))
                .toList();
        StringBuilder coordinates = new StringBuilder();
        for (Point point : visible) {
            coordinates.append(String.format(
                    Locale.ROOT, "%.1f,%.1f ", horizontal.toPixel(point.x()), vertical.toPixel(point.y())));
        }
        canvas.path(index, coordinates.toString().strip());
        for (Point point : visible) {
            if (vertical.canPlot(point.low()) && vertical.canPlot(point.high())) {
                canvas.whisker(
                        index,
                        horizontal.toPixel(point.x()),
                        vertical.toPixel(point.low()),
                        vertical.toPixel(point.high()));
            }
            canvas.dot(
                    index,
                    horizontal.toPixel(point.x()),
                    vertical.toPixel(point.y()),
                    line.name() + ": " + Scale.format(point.x()) + ", " + Scale.format(point.y()));
        }
    }

    /** Writes the chart to an SVG file, creating its directory if necessary. */
    public void write(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.writeString(file, svg());
    }
}
