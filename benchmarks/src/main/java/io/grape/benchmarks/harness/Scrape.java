package io.grape.benchmarks.harness;

import java.util.HashMap;
import java.util.Map;

/** A snapshot of a node's metrics, parsed from the Prometheus text format. Immutable. */
public final class Scrape {

    private final Map<String, Double> series;

    private Scrape(Map<String, Double> series) {
        this.series = Map.copyOf(series);
    }

    static Scrape parse(String text) {
        Map<String, Double> series = new HashMap<>();
        text.lines().filter(line -> !line.isBlank() && line.charAt(0) != '#').forEach(line -> {
            int end = line.lastIndexOf(' ');
            series.put(line.substring(0, end), Double.valueOf(line.substring(end + 1)));
        });
        return new Scrape(series);
    }

    /** Returns the sum of all series of a metric, 0 if there is none. */
    public double sum(String metric) {
        return sum(metric, "");
    }

    /** Returns the sum of a metric's series whose labels contain the given text, such as {@code area="heap"}. */
    public double sum(String metric, String label) {
        return series.entrySet().stream()
                .filter(entry -> entry.getKey().equals(metric) || entry.getKey().startsWith(metric + "{"))
                .filter(entry -> entry.getKey().contains(label))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }
}
