package io.grape.benchmarks.report;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.CategorySeries;
import org.knowm.xchart.style.AxesChartStyler;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** Bars of ratios by category, with a line at 1. Every series must have the same categories. Not thread-safe. */
public final class RatioChart extends Chart {
    private final String title;
    private final Map<String, Map<String, Double>> series = new LinkedHashMap<>();

    RatioChart(String title) {
        this.title = title;
    }

    /** Adds a bar to the named series. */
    public void add(String name, String category, double ratio) {
        series.computeIfAbsent(name, _ -> new LinkedHashMap<>()).put(category, ratio);
    }

    @Override
    boolean isEmpty() {
        return series.isEmpty();
    }

    @Override
    CategoryChart draw() {
        CategoryChart chart = new CategoryChart(WIDTH, HEIGHT);
        chart.setTitle(title);
        chart.getStyler()
                .setXAxisLabelRotation(90)
                .setXAxisLabelAlignmentVertical(AxesChartStyler.TextAlignment.Right)
                .setYAxisMin(0.0);
        series.forEach((name, bars) -> chart.addSeries(name, List.copyOf(bars.keySet()), List.copyOf(bars.values())));
        List<String> categories = List.copyOf(series.values().iterator().next().keySet());
        chart.addSeries("equal", categories, Collections.nCopies(categories.size(), 1))
                .setChartCategorySeriesRenderStyle(CategorySeries.CategorySeriesRenderStyle.Line)
                .setMarker(SeriesMarkers.NONE);
        return chart;
    }
}
