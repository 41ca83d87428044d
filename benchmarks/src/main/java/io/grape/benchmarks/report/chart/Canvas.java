package io.grape.benchmarks.report.chart;

import io.grape.benchmarks.report.chart.Axis.Tick;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;

/**
 * Builds the SVG document of a chart: background, axes, legend and plotted elements. Not thread-safe.
 *
 * <p>Text and background follow the viewer's light or dark colour scheme. The series colours have similar contrast in
 * both.
 */
final class Canvas {
    static final int WIDTH = 760;
    static final int LEFT = 72;
    static final int RIGHT = 744;
    static final int TOP = 44;
    static final int BOTTOM = 360;
    private static final int LEGEND_TOP = 424;
    private static final int LEGEND_LINE = 20;
    private static final int LEGEND_COLUMNS = 2;
    private static final List<String> COLOURS =
            List.of("#7b4fc9", "#d9772b", "#2a9d5c", "#2f7fd1", "#cf3f6b", "#8a8d1f", "#1fa3a8", "#9a6b4f");
    private static final String STYLE = """
            <style>
            text { font: 12px system-ui, sans-serif; fill: #24292f; }
            .title { font-size: 15px; font-weight: 600; }
            .paper { fill: #ffffff; }
            .grid { stroke: #d0d7de; }
            .axis { stroke: #57606a; }
            @media (prefers-color-scheme: dark) {
            text { fill: #e6edf3; }
            .paper { fill: #0d1117; }
            .grid { stroke: #30363d; }
            .axis { stroke: #8b949e; }
            }
            </style>
            """;

    private final Formatter svg = new Formatter(new StringBuilder(), Locale.ROOT);

    /** Starts a document without a legend. */
    Canvas(String title, int height) {
        svg.format(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">\n",
                WIDTH, height, escape(title));
        svg.format("%s", STYLE);
        svg.format("<rect class=\"paper\" width=\"%d\" height=\"%d\"/>\n", WIDTH, height);
        svg.format("<text class=\"title\" x=\"%d\" y=\"24\">%s</text>\n", LEFT, escape(title));
    }

    /**
     * Starts a document with a plot area and a legend.
     *
     * @param names series names for the legend
     */
    Canvas(String title, List<String> names) {
        this(title, LEGEND_TOP + Math.ceilDiv(names.size(), LEGEND_COLUMNS) * LEGEND_LINE);
        for (int i = 0; i < names.size(); i++) {
            int x = LEFT + i % LEGEND_COLUMNS * (RIGHT - LEFT) / LEGEND_COLUMNS;
            int y = LEGEND_TOP + i / LEGEND_COLUMNS * LEGEND_LINE;
            svg.format(
                    "<rect x=\"%d\" y=\"%d\" width=\"12\" height=\"12\" rx=\"2\" fill=\"%s\"/>\n",
                    x, y - 10, colour(i));
            svg.format("<text x=\"%d\" y=\"%d\">%s</text>\n", x + 18, y, escape(names.get(i)));
        }
    }

    static String colour(int series) {
        return COLOURS.get(series % COLOURS.size());
    }

    void horizontalAxis(Scale scale, String label) {
        for (Tick tick : scale.ticks()) {
            double x = scale.toPixel(tick.value());
            line("grid", x, TOP, x, BOTTOM);
            text("middle", x, BOTTOM + 18, tick.text());
        }
        line("axis", LEFT, BOTTOM, RIGHT, BOTTOM);
        text("middle", (LEFT + RIGHT) / 2.0, BOTTOM + 38, label);
    }

    void verticalAxis(Scale scale, String label) {
        for (Tick tick : scale.ticks()) {
            double y = scale.toPixel(tick.value());
            line("grid", LEFT, y, RIGHT, y);
            text("end", LEFT - 8, y + 4, tick.text());
        }
        line("axis", LEFT, TOP, LEFT, BOTTOM);
        svg.format(
                "<text text-anchor=\"middle\" transform=\"translate(18 %d) rotate(-90)\">%s</text>\n",
                (TOP + BOTTOM) / 2, escape(label));
    }

    void line(String cssClass, double x1, double y1, double x2, double y2) {
        svg.format("<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>\n", cssClass, x1, y1, x2, y2);
    }

    /** Draws an error bar for the range across rounds. */
    void whisker(int series, double x, double low, double high) {
        svg.format(
                "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"%s\" stroke-width=\"1.5\" opacity=\"0.6\"/>\n",
                x, low, x, high, colour(series));
    }

    void path(int series, String points) {
        svg.format(
                "<polyline fill=\"none\" stroke=\"%s\" stroke-width=\"2\" stroke-linejoin=\"round\" points=\"%s\"/>\n",
                colour(series), points);
    }

    void dot(int series, double x, double y, String tooltip) {
        svg.format(
                "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"><title>%s</title></circle>\n",
                x, y, colour(series), escape(tooltip));
    }

    void text(String anchor, double x, double y, String text) {
        svg.format("<text text-anchor=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>\n", anchor, x, y, escape(text));
    }

    /** Ends the document and returns it. */
    String finish() {
        return svg.format("</svg>\n").toString();
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
