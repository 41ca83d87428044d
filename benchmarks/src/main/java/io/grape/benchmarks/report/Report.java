package io.grape.benchmarks.report;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The results of one benchmark: a table of named rows, with metadata and charts. Not thread-safe. */
public final class Report {
    private final String title;
    private final List<Column> columns = new ArrayList<>();
    private final Map<String, String> metadata = new LinkedHashMap<>();
    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final List<Chart> charts = new ArrayList<>();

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

    /** A row. Each value names its column, which is added to the report on first use. NaN denotes a missing value. */
    public final class Row {
        private final Map<Column, List<Double>> rounds = new HashMap<>();
        private boolean hasRounds;

        private Row() {}

        /** Adds a value that is better when lower. */
        public Row lower(String column, int decimals, double value) {
            return add(Column.lowerIsBetter(column, decimals), value);
        }

        /** Adds a value that is better when higher. */
        public Row higher(String column, int decimals, double value) {
            return add(Column.higherIsBetter(column, decimals), value);
        }

        /** Adds an informational value. */
        public Row info(String column, int decimals, double value) {
            return add(new Column(column, decimals), value);
        }

        private Row add(Column column, double value) {
            if (!columns.contains(column)) {
                addColumn(column);
            }
            if (!Double.isNaN(value)) {
                values(column).add(value);
            }
            return this;
        }

        private List<Double> values(Column column) {
            return rounds.computeIfAbsent(column, _ -> new ArrayList<>());
        }

        /** Returns the median of a column, or NaN if it has no values. */
        public double value(String column) {
            return columns.stream()
                    .filter(other -> other.name().equals(column))
                    .mapToDouble(this::value)
                    .findFirst()
                    .orElse(Double.NaN);
        }

        private double value(Column column) {
            return median(
                    values(column).stream().mapToDouble(Double::doubleValue).toArray());
        }
    }

    /** Creates an empty report, whose columns are defined by the values added to its rows. */
    public Report(String title) {
        this(title, List.of());
    }

    /**
     * Creates an empty report.
     *
     * @param title report heading
     * @param columns numeric columns that follow the row name; names must be unique because they are JSON keys
     */
    public Report(String title, List<Column> columns) {
        this.title = title;
        columns.forEach(this::addColumn);
    }

    private void addColumn(Column column) {
        if (columns.stream().anyMatch(other -> other.name().equals(column.name()))) {
            throw new IllegalArgumentException("duplicate column name " + column.name());
        }
        columns.add(column);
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

    /** Returns the row with a name, adding it on first use. */
    public Row row(String name) {
        return rows.computeIfAbsent(name, _ -> new Row());
    }

    /**
     * Returns a row that receives values in each of several rounds. The table shows each column's median and range. The
     * JSON file keeps every round, so that comparisons can estimate noise.
     */
    public Row round(String name) {
        row(name).hasRounds = true;
        return row(name);
    }

    /** Adds a row with one value per column. NaN denotes a missing value. */
    public void addRow(String name, double... values) {
        if (values.length != columns.size()) {
            throw new IllegalArgumentException(
                    "row has " + values.length + " values for " + columns.size() + " columns");
        }
        for (int i = 0; i < values.length; i++) {
            row(name).add(columns.get(i), values[i]);
        }
    }

    /** Adds a row with one value per column and {@linkplain #round round}. */
    public void addRounds(String name, List<double[]> rounds) {
        round(name);
        rounds.forEach(values -> addRow(name, values));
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

    /** Adds a chart and returns it. It is written only if it receives points. */
    public LineChart chart(String heading, LineChart.Axis x, LineChart.Axis y) {
        LineChart chart = new LineChart(heading, x, y);
        charts.add(chart);
        return chart;
    }

    /** Like {@link #chart}, for bars of ratios. */
    public RatioChart ratioChart(String heading) {
        RatioChart chart = new RatioChart(heading);
        charts.add(chart);
        return chart;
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
            if (!charts.get(i).isEmpty()) {
                files.add(Files.createDirectories(directory).resolve(name + "-" + i + ".svg"));
                charts.get(i).writeSvg(files.getLast());
            }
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
        rows.forEach((name, row) -> out.println(columns.stream()
                .map(column -> formatValue(row.value(column), column) + formatRange(row.values(column), column))
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |"))));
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
        ObjectNode json =
                JsonMapper.shared().createObjectNode().put("title", title).putPOJO("facts", metadata);
        ArrayNode columnList = json.putArray("columns");
        for (Column column : columns) {
            columnList
                    .addObject()
                    .put("name", column.name())
                    .put("better", column.better().name().toLowerCase(Locale.ROOT));
        }
        ArrayNode rowList = json.putArray("rows");
        rows.forEach((name, row) -> write(row, rowList.addObject().put("name", name)));
        Files.write(file, JsonMapper.shared().writeValueAsBytes(json));
    }

    private void write(Row row, ObjectNode json) {
        columns.stream()
                .filter(column -> !row.values(column).isEmpty())
                .forEach(column -> json.put(column.name(), row.value(column)));
        if (row.hasRounds) {
            ObjectNode rounds = json.putObject("rounds");
            columns.forEach(column -> rounds.putPOJO(column.name(), row.values(column)));
        }
    }
}
