package io.grape.benchmarks.report.compare;

import io.grape.benchmarks.report.Report.Direction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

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
        try (JsonParser parser =
                new JsonFactory().createParser(ObjectReadContext.empty(), Files.newInputStream(file))) {
            parser.nextToken();
            Object content = readValue(parser);
            if (content instanceof List<?> benchmarks) {
                return new ResultFile(String.valueOf(file.getFileName()), parseJmh(benchmarks));
            }
            Map<?, ?> report = asObject(content);
            return new ResultFile(String.valueOf(report.get("title")), parseReport(report));
        } catch (JacksonException | ClassCastException ex) {
            throw new IOException(file + " is not a benchmark result file: " + ex.getMessage(), ex);
        } catch (UncheckedIOException ex) {
            throw ex.getCause();
        }
    }

    private static Map<String, Map<String, Measurement>> parseReport(Map<?, ?> report) {
        Map<String, Direction> better = new LinkedHashMap<>();
        for (Object column : asList(report.get("columns"))) {
            Map<?, ?> definition = asObject(column);
            better.put(
                    (String) definition.get("name"),
                    Direction.valueOf(((String) definition.get("better")).toUpperCase(Locale.ROOT)));
        }
        Map<String, Map<String, Measurement>> measurements = new LinkedHashMap<>();
        for (Object element : asList(report.get("rows"))) {
            Map<?, ?> row = asObject(element);
            Map<?, ?> rounds = row.containsKey("rounds") ? asObject(row.get("rounds")) : Map.of();
            Map<String, Measurement> columns = new LinkedHashMap<>();
            better.forEach((column, direction) -> {
                if (row.get(column) instanceof Double median) {
                    columns.put(column, measurement(median, asList(rounds.get(column)), direction));
                }
            });
            measurements.put((String) row.get("name"), columns);
        }
        return measurements;
    }

    private static Map<String, Map<String, Measurement>> parseJmh(List<?> benchmarks) {
        Map<String, Map<String, Measurement>> measurements = new LinkedHashMap<>();
        for (Object element : benchmarks) {
            Map<?, ?> benchmark = asObject(element);
            StringBuilder name = new StringBuilder((String) benchmark.get("benchmark"));
            if (benchmark.containsKey("params")) {
                asObject(benchmark.get("params"))
                        .forEach((key, value) ->
                                name.append(' ').append(key).append('=').append(value));
            }
            Map<String, Measurement> columns = new LinkedHashMap<>();
            Map<?, ?> primary = asObject(benchmark.get("primaryMetric"));
            String unit = (String) primary.get("scoreUnit");
            columns.put(unit, parseMetric(primary, unit.startsWith("ops/") ? Direction.HIGHER : Direction.LOWER));
            asObject(benchmark.get("secondaryMetrics")).forEach((key, value) -> {
                if (((String) key).endsWith("gc.alloc.rate.norm")) {
                    columns.put("B/op", parseMetric(asObject(value), Direction.LOWER));
                }
            });
            measurements.put(name.toString(), columns);
        }
        return measurements;
    }

    private static Measurement parseMetric(Map<?, ?> metric, Direction better) {
        List<Object> rounds = new ArrayList<>();
        for (Object fork : asList(metric.get("rawData"))) {
            rounds.addAll(asList(fork));
        }
        return measurement((Double) metric.get("score"), rounds, better);
    }

    private static Measurement measurement(double median, List<?> rounds, Direction better) {
        double min = median;
        double max = median;
        for (Object round : rounds) {
            min = Math.min(min, (Double) round);
            max = Math.max(max, (Double) round);
        }
        return new Measurement(median, min, max, rounds.size(), better);
    }

    /** Reads the value at the current token as a Map, List or Double. All other scalars are returned as strings. */
    private static Object readValue(JsonParser parser) {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, Object> object = new LinkedHashMap<>();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                object.put(name, readValue(parser));
            }
            return object;
        }
        if (token == JsonToken.START_ARRAY) {
            List<Object> array = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(readValue(parser));
            }
            return array;
        }
        return token.isNumeric() ? (Object) parser.getDoubleValue() : parser.getString();
    }

    private static Map<?, ?> asObject(Object value) {
        return (Map<?, ?>) value;
    }

    private static List<?> asList(Object value) {
        return value == null ? List.of() : (List<?>) value;
    }
}
