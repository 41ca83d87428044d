package io.grape.benchmarks.report.chart;

import io.grape.benchmarks.report.chart.BarChart.Bar;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * Any table as a picture: a panel for each column, one below the other, with a lying bar for each row that has a figure there. Names of rows are
 * often sentences, for which there is no room under a standing bar. Each panel has a scale of its own, from zero.
 *
 * @param title   what is shown
 * @param rows    their names
 * @param columns each with a bar for each row
 */
public record TableChart(String title, List<String> rows, List<BarChart.Series> columns) implements Chart {
    private static final int LINE = 18;
    private static final int THICKNESS = 12;
    private static final int GAP = 8;

    /** Where the bars begin; the names are left of it. */
    private static final int ZERO = 400;

    /** Of the longest bar, which leaves room for its figure. */
    private static final int LONGEST = 290;

    /** Copies the lists, without the columns that have no figure. */
    public TableChart {
        BarChart.requireBars(columns, rows.size());
        rows = List.copyOf(rows);
        columns = columns.stream().filter(column -> figuresIn(column) > 0).toList();
    }

    private static int figuresIn(BarChart.Series column) {
        return (int) column.bars().stream()
                .filter(bar -> Double.isFinite(bar.height()))
                .count();
    }

    /** A line for its name, one for each figure, and an empty one. */
    private static int heightOf(BarChart.Series column) {
        return LINE * (figuresIn(column) + 2);
    }

    @Override
    public String svg() {
        Canvas canvas = new Canvas(
                title,
                Canvas.TOP + columns.stream().mapToInt(TableChart::heightOf).sum());
        int top = Canvas.TOP;
        for (int i = 0; i < columns.size(); i++) {
            drawPanel(canvas, i, top);
            top += heightOf(columns.get(i));
        }
        return canvas.finish();
    }

    private void drawPanel(Canvas canvas, int index, int top) {
        BarChart.Series column = columns.get(index);
        double greatest = column.bars().stream()
                .flatMapToDouble(bar -> DoubleStream.of(bar.height(), bar.high()))
                .filter(Double::isFinite)
                .max()
                .orElseThrow();
        canvas.text("start", ZERO, top + THICKNESS, column.name());
        int y = top;
        for (int row = 0; row < rows.size(); row++) {
            Bar bar = column.bars().get(row);
            if (Double.isFinite(bar.height())) {
                y += LINE;
                drawRow(canvas, index, rows.get(row), bar, greatest, y);
            }
        }
        canvas.line("axis", ZERO, top + LINE, ZERO, y + THICKNESS);
    }

    private static void drawRow(Canvas canvas, int colour, String name, Bar bar, double greatest, int top) {
        String figure = Scale.text(bar.height());
        double end = endOf(bar.height(), greatest);
        canvas.bar(colour, ZERO, end - ZERO, top, top + THICKNESS, name + ": " + figure);
        if (Double.isFinite(bar.low()) && Double.isFinite(bar.high())) {
            double middle = top + THICKNESS / 2.0;
            end = endOf(bar.high(), greatest);
            canvas.line("axis", endOf(bar.low(), greatest), middle, end, middle);
        }
        int baseline = top + THICKNESS - 2;
        canvas.text("end", ZERO - GAP, baseline, name);
        canvas.text("start", end + GAP, baseline, figure);
    }

    /** A figure below zero is written, and has no length. */
    private static double endOf(double figure, double greatest) {
        return figure > 0 ? ZERO + LONGEST * figure / greatest : ZERO;
    }
}
