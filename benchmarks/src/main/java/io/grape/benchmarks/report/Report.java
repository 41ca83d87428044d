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
    private final Map<String, String> metadata = new LinkedHashMap<>();
    private final List<Row> rows = new ArrayList<>();
    private final List<LineChart> charts = new ArrayList<>();

    /** The direction in which a column's values improve. */
    public enum Direction {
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
    public record Column(String name, int decimals, Direction better) {
        /** Creates an informational column. */
        public Column(String name, int decimals) {
            this(name, decimals, Direction.NEITHER);
        }

        /** Creates a column in which lower values are better, such as latency or size. */
        public static Column lowerIsBetter(String name, int decimals) {
            return new Column(name, decimals, Direction.LOWER);
        }

        /** Creates a column in which higher values are better, such as throughput. */
        public static Column higherIsBetter(String name, int decimals) {
            return new Column(name, decimals, Direction.HIGHER);
        }
    }

    private record Row(String name, List<Double> values, List<List<Double>> rounds) {}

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
    public Report metadata(String name, String value) {
        metadata.put(name, value);
        return this;
    }

    /** Records several metadata entries. */
    public Report metadata(Map<String, String> entries) {
        metadata.putAll(entries);
        return this;
    }

    /** Adds a row. NaN denotes a missing value. */
    public void addRow(String name, double... values) {
        if (values.length != columns.size()) {
            throw new IllegalArgumentException(
                    "row has " + values.length + " values for " + columns.size() + " columns");
        }
        rows.add(new Row(name, DoubleStream.of(values).boxed().toList(), List.of()));
    }

    /**
     * Adds a row measured over several rounds. The table shows each column's median and range. The JSON file keeps
     * every round, so that comparisons can estimate noise.
     *
     * @param rounds the values of each round; NaN denotes a missing value
     */
    public void addRounds(String name, List<double[]> rounds) {
        double[] medians = new double[columns.size()];
        List<List<Double>> roundsByColumn = new ArrayList<>();
        for (int i = 0; i < medians.length; i++) {
            int column = i;
            double[] values = rounds.stream()
                    .mapToDouble(round -> round[column])
                    .filter(value -> !Double.isNaN(value))
                    .toArray();
            medians[i] = median(values);
            roundsByColumn.add(DoubleStream.of(values).boxed().toList());
        }
        addRow(name, medians);
        rows.set(rows.size() - 1, new Row(name, rows.getLast().values(), roundsByColumn));
    }

    /** Returns the median, averaging the middle two of an even number of values, or NaN if there are none. */
    public static double median(double... values) {
        double[] sorted = DoubleStream.of(values).sorted().toArray();
        int middle = sorted.length / 2;
        if (sorted.length == 0) {
            return Double.NaN;
        }
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Adds a chart. */
    public void addChart(LineChart chart) {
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
        metadata.forEach((name, value) -> out.println("- " + name + ": " + value));
        out.println();
        StringBuilder header = new StringBuilder("| |");
        StringBuilder separator = new StringBuilder("|---|");
        for (Column column : columns) {
            header.append(' ').append(column.name()).append(" |");
            separator.append("---:|");
        }
        out.println(header);
        out.println(separator);
        for (Row row : rows) {
            StringBuilder line = new StringBuilder("| ").append(row.name()).append(" |");
            for (int i = 0; i < columns.size(); i++) {
                line.append(' ')
                        .append(formatValue(row.values().get(i), columns.get(i)))
                        .append(formatRange(
                                row.rounds().isEmpty()
                                        ? List.of()
                                        : row.rounds().get(i),
                                columns.get(i)))
                        .append(" |");
            }
            out.println(line);
        }
        out.println();
        out.flush();
    }

    private static String formatRange(List<Double> rounds, Column column) {
        return rounds.size() < 2
                ? ""
                : " (" + formatValue(Collections.min(rounds), column) + "-"
                        + formatValue(Collections.max(rounds), column) + ")";
    }

    private static String formatValue(double value, Column column) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%,." + column.decimals() + "f", value);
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
            metadata.forEach(json::writeStringProperty);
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
            if (!Double.isNaN(row.values().get(i))) {
                json.writeNumberProperty(columns.get(i).name(), row.values().get(i));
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
