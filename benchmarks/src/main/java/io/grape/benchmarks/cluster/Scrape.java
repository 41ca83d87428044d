package io.grape.benchmarks.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** One reading of a node's metrics, in Prometheus' text format. Immutable. */
public final class Scrape {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, Double> series;

    private Scrape(Map<String, Double> series) {
        this.series = Map.copyOf(series);
    }

    /**
     * Asks a node.
     *
     * @param endpoint of the node, host:port; its HTTP server has the same number
     * @throws IOException if it does not answer
     */
    public static Scrape of(String endpoint) throws IOException {
        return parse(page(endpoint, "/metrics"));
    }

    /** As {@link #of}, for the text of any page. */
    public static String page(String endpoint, String path) throws IOException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + endpoint + path))
                    .timeout(TIMEOUT)
                    .build();
            return client.send(request, BodyHandlers.ofString()).body();
        } catch (InterruptedException wakeUp) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + endpoint + " was asked", wakeUp);
        }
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

    /** Returns the sum of the series of a metric whose labels hold a text, such as {@code area="heap"}. */
    public double sum(String metric, String label) {
        return series.entrySet().stream()
                .filter(entry -> entry.getKey().equals(metric) || entry.getKey().startsWith(metric + "{"))
                .filter(entry -> entry.getKey().contains(label))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }
}
