package io.grape.benchmarks.report;

import io.grape.benchmarks.report.chart.LineChart;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.DoubleStream;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** The results of one benchmark: a table of named rows, with metadata and charts. Not thread-safe. */
public final class Report {
    private final String title;
    private final List<Column> columns;
    private final Map<String, String> facts = new LinkedHashMap<>();
    private final List<Row> rows = new ArrayList<>();
    private final List<LineChart> charts = new ArrayList<>();

    /** The direction in which a column's values improve. */
    public enum Better {
        LOWER,
        HIGHER,
        /** The value is informational and never counts as a regression. */
        NEITHER
    }

    /**
     * A numeric column.
     *
     * @param name column heading, including the unit
     * @param decimals decimal places in the printed table; the JSON file keeps full precision
     * @param better direction of improvement, used to detect regressions
     */
    public record Column(String name, int decimals, Better better) {
        /** Creates an informational column. */
        public Column(String name, int decimals) {
            this(name, decimals, Better.NEITHER);
        }

        /** Creates a column in which lower values are better, such as latency or size. */
        public static Column lower(String name, int decimals) {
            return new Column(name, decimals, Better.LOWER);
        }

        /** Creates a column in which higher values are better, such as throughput. */
        public static Column higher(String name, int decimals) {
            return new Column(name, decimals, Better.HIGHER);
        }
    }

    private record Row(String name, List<Double> figures, List<List<Double>> rounds) {
    }

    /**
     * Creates an empty report.
     *
     * @param title report heading
     * @param columns numeric columns that follow the row name; names must be unique because they are JSON keys
     */
    public Report(String title, List<Column> columns) {
        this.title = title;
        this.columns = List.copyOf(columns);
        if (columns.stream().map(Column::name).distinct().count() < columns.size()) {
            throw new IllegalArgumentException("duplicate column name in " + columns);
        }
    }

    /** Records a condition that affects the results, such as a data size, policy or version. */
    public Report fact(String name, String value) {
        facts.put(name, value);
        return this;
    }

    /** Records several metadata entries. */
    public Report facts(Map<String, String> more) {
        facts.putAll(more);
        return this;
    }

    /** Adds a row. NaN denotes a missing value. */
    public void row(String name, double... figures) {
        if (figures.length != columns.size()) {
            throw new IllegalArgumentException("row has " + figures.length + " values for " + columns.size() + " columns");
        }
        rows.add(new Row(name, DoubleStream.of(figures).boxed().toList(), List.of()));
    }

    /**
     * Adds a row measured over several rounds. The table shows each column's median and range. The JSON file keeps
     * every round, so that comparisons can estimate noise.
     *
     * @param rounds the values of each round; NaN denotes a missing value
     */
    public void rounds(String name, List<double[]> rounds) {
        double[] medians = new double[columns.size()];
        List<List<Double>> spread = new ArrayList<>();
        for (int i = 0; i < medians.length; i++) {
            int column = i;
            double[] figures = rounds.stream()
                    .mapToDouble(round -> round[column])
                    .filter(figure -> !Double.isNaN(figure))
                    .toArray();
            medians[i] = median(figures);
            spread.add(DoubleStream.of(figures).boxed().toList());
        }
        row(name, medians);
        rows.set(rows.size() - 1, new Row(name, rows.getLast().figures(), spread));
    }

    /** Returns the median, averaging the middle two of an even number of values, or NaN if there are none. */
    public static double median(double... figures) {
        double[] sorted = DoubleStream.of(figures).sorted().toArray();
        int middle = sorted.length / 2;
        if (sorted.length == 0) {
            return Double.NaN;
        }
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Adds a chart. */
    public void chart(LineChart chart) {
        charts.add(chart);
    }

    /**
     * Writes the charts as {@code NAME-0.svg}, {@code NAME-1.svg} and so on.
     *
     * @return the files written
     * @throws IOException if a file cannot be written
     */
    public List<Path> writeCharts(Path directory, String name) throws IOException {
        List<Path> files = new ArrayList<>();
        for (int i = 0; i < charts.size(); i++) {
            Path file = directory.resolve(name + "-" + i + ".svg");
            charts.get(i).write(file);
            files.add(file);
        }
        return files;
    }

    /** Prints the metadata and the table as Markdown. */
    public void print(PrintWriter out) {
        out.println("## " + title);
        out.println();
        facts.forEach((name, value) -> out.println("- " + name + ": " + value));
        out.println();
        StringBuilder head = new StringBuilder("| |");
        StringBuilder rule = new StringBuilder("|---|");
        for (Column column : columns) {
            head.append(' ').append(column.name()).append(" |");
            rule.append("---:|");
        }
        out.println(head);
        out.println(rule);
        for (Row row : rows) {
            StringBuilder line = new StringBuilder("| ").append(row.name()).append(" |");
            for (int i = 0; i < columns.size(); i++) {
                line.append(' ')
                        .append(text(row.figures().get(i), columns.get(i)))
                        .append(spread(row.rounds().isEmpty() ? List.of() : row.rounds().get(i), columns.get(i)))
                        .append(" |");
            }
            out.println(line);
        }
        out.println();
        out.flush();
    }

    private static String spread(List<Double> rounds, Column column) {
        return rounds.size() < 2
                ? ""
                : " (" + text(Collections.min(rounds), column) + "-" + text(Collections.max(rounds), column) + ")";
    }

    private static String text(double figure, Column column) {
        return Double.isNaN(figure) ? "-" : String.format(Locale.ROOT, "%,." + column.decimals() + "f", figure);
    }

    /**
     * Writes the title, metadata, columns and rows, including per-round values, as one JSON object.
     *
     * @throws IOException if the file cannot be written
     */
    public void writeJson(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        try (JsonGenerator json = new JsonFactory()
                .createGenerator(ObjectWriteContext.empty(), Files.newOutputStream(file), JsonEncoding.UTF8)) {
            json.writeStartObject();
            json.writeStringProperty("title", title);
            json.writeObjectPropertyStart("facts");
            facts.forEach(json::writeStringProperty);
            json.writeEndObject();
            json.writeArrayPropertyStart("columns");
            for (Column column : columns) {
                json.writeStartObject();
                json.writeStringProperty("name", column.name());
                json.writeStringProperty("better", column.better().name().toLowerCase(Locale.ROOT));
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeArrayPropertyStart("rows");
            rows.forEach(row -> write(row, json));
            json.writeEndArray();
            json.writeEndObject();
        }
    }

    private void write(Row row, JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("name", row.name());
        for (int i = 0; i < columns.size(); i++) {
            if (!Double.isNaN(row.figures().get(i))) {
                json.writeNumberProperty(columns.get(i).name(), row.figures().get(i));
            }
        }
        if (!row.rounds().isEmpty()) {
            json.writeObjectPropertyStart("rounds");
            for (int i = 0; i < columns.size(); i++) {
                json.writeArrayPropertyStart(columns.get(i).name());
                row.rounds().get(i).forEach(json::writeNumber);
                json.writeEndArray();
            }
            json.writeEndObject();
        }
        json.writeEndObject();
    }
}
