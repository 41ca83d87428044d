package io.grape.benchmarks.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A snapshot of a node's metrics, parsed from the Prometheus text format. Immutable. */
public final class Scrape {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, Double> series;

    private Scrape(Map<String, Double> series) {
        this.series = Map.copyOf(series);
    }

    /**
     * Fetches a node's metrics.
     *
     * @param endpoint the node's host:port; its HTTP server uses the same port number
     * @throws IOException if the request fails
     */
    public static Scrape of(String endpoint) throws IOException {
        return parse(fetchPage(endpoint, "/metrics"));
    }

    /** Fetches a page from a node's HTTP server. */
    public static String fetchPage(String endpoint, String path) throws IOException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + endpoint + path))
                    .timeout(TIMEOUT)
                    .build();
            return client.send(request, BodyHandlers.ofString()).body();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while fetching " + path + " from " + endpoint, e);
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

    /** Returns the sum of a metric's series whose labels contain the given text, such as {@code area="heap"}. */
    public double sum(String metric, String label) {
        return series.entrySet().stream()
                .filter(entry -> entry.getKey().equals(metric) || entry.getKey().startsWith(metric + "{"))
                .filter(entry -> entry.getKey().contains(label))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }
}
