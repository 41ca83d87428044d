package io.grape.benchmarks.report.compare;

import io.grape.benchmarks.report.Report.Direction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The measurements parsed from one result file.
 *
 * @param title benchmark title
 * @param measurements measurements keyed by row and then by column, in file order
 */
record ResultFile(String title, Map<String, Map<String, Measurement>> measurements) {
    /**
     * One value summarised over rounds.
     *
     * @param median median across rounds
     * @param min minimum across rounds
     * @param max maximum across rounds
     * @param rounds number of rounds; at least two are needed to estimate noise
     * @param better direction of improvement
     */
    record Measurement(double median, double min, double max, int rounds, Direction better) {}

    /**
     * Reads a JSON file written by {@code Report} or by JMH.
     *
     * @throws IOException if the file is unreadable or in neither format
     */
    static ResultFile read(Path file) throws IOException {
        try {
            JsonNode json = JsonMapper.shared().readTree(Files.readAllBytes(file));
            return json.isArray()
                    ? new ResultFile(String.valueOf(file.getFileName()), parseJmh(json))
                    : new ResultFile(json.required("title").asString(), parseReport(json));
        } catch (JacksonException | IllegalArgumentException ex) {
            throw new IOException(file + " is not a benchmark result file: " + ex.getMessage(), ex);
        }
    }

    private static Map<String, Map<String, Measurement>> parseReport(JsonNode report) {
        Map<String, Map<String, Measurement>> measurements = new LinkedHashMap<>();
        for (JsonNode row : report.path("rows")) {
            Map<String, Measurement> columns = new LinkedHashMap<>();
            for (JsonNode column : report.path("columns")) {
                String name = column.required("name").asString();
                String better = column.required("better").asString().toUpperCase(Locale.ROOT);
                if (row.path(name).isNumber()) {
                    Stream<JsonNode> rounds = row.path("rounds").path(name).valueStream();
                    columns.put(name, measurement(row.path(name), rounds, Direction.valueOf(better)));
                }
            }
            measurements.put(row.required("name").asString(), columns);
        }
        return measurements;
    }

    private static Map<String, Map<String, Measurement>> parseJmh(JsonNode benchmarks) {
        Map<String, Map<String, Measurement>> measurements = new LinkedHashMap<>();
        for (JsonNode benchmark : benchmarks) {
            StringBuilder name =
                    new StringBuilder(benchmark.required("benchmark").asString());
            benchmark.path("params").forEachEntry((key, value) -> name.append(" " + key + "=" + value.asString()));
            Map<String, Measurement> columns = new LinkedHashMap<>();
            JsonNode primary = benchmark.required("primaryMetric");
            String unit = primary.required("scoreUnit").asString();
            columns.put(unit, parseMetric(primary, unit.startsWith("ops/") ? Direction.HIGHER : Direction.LOWER));
            benchmark.path("secondaryMetrics").forEachEntry((key, value) -> {
                if (key.endsWith("gc.alloc.rate.norm")) {
                    columns.put("B/op", parseMetric(value, Direction.LOWER));
                }
            });
            measurements.put(name.toString(), columns);
        }
        return measurements;
    }

    private static Measurement parseMetric(JsonNode metric, Direction better) {
        Stream<JsonNode> iterations = metric.path("rawData").valueStream().flatMap(JsonNode::valueStream);
        return measurement(metric.required("score"), iterations, better);
    }

    private static Measurement measurement(JsonNode median, Stream<JsonNode> rounds, Direction better) {
        DoubleSummaryStatistics range = rounds.mapToDouble(JsonNode::asDouble).summaryStatistics();
        return new Measurement(median.asDouble(), range.getMin(), range.getMax(), (int) range.getCount(), better);
    }
}
