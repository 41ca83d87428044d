package io.grape.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import io.grape.testbed.FaultyCluster;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Writes and searches through the REST ports of some nodes, ten times per second each, without waiting for replies. */
final class RestLoad implements AutoCloseable {
    static final String COLLECTION = "/collections/load";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private record Result(boolean isWrite, String outcome, long latencyMs) {}

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Queue<CompletableFuture<Result>> requests = new ConcurrentLinkedQueue<>();

    RestLoad(FaultyCluster cluster, List<Integer> nodes) {
        String upsert = "{\"points\": [{\"id\": 1, \"vector\": [1, 0], \"payload\": {\"text\": \"%s\"}}]}"
                .formatted("x".repeat(3_000));
        Runnable round = () -> nodes.forEach(node -> {
            record(true, send(cluster, node, "PUT", COLLECTION + "/points?wait=true", upsert));
            record(false, send(cluster, node, "POST", COLLECTION + "/points/query", "{\"query\": [1, 0]}"));
        });
        var _ = timer.scheduleAtFixedRate(round, 0, 100, TimeUnit.MILLISECONDS);
    }

    static void createCollection(FaultyCluster cluster) {
        String schema = "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}";
        assertThat(send(cluster, 1, "PUT", COLLECTION, schema).join()).startsWith("200");
    }

    private void record(boolean isWrite, CompletableFuture<String> response) {
        long startNs = System.nanoTime();
        requests.add(response.thenApply(
                outcome -> new Result(isWrite, outcome, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs))));
    }

    /** Forgets the requests so far. */
    void reset() {
        requests.clear();
    }

    /** Requires the given number of further requests to succeed, together with the earlier ones, and prints their latency. */
    void requireSuccess(String label, int count) {
        int total = requests.size() + count;
        Wait.until("further requests", () -> requests.size() >= total);
        List<Result> results =
                new ArrayList<>(requests).stream().map(CompletableFuture::join).toList();
        for (boolean isWrite : List.of(true, false)) {
            long[] latencies = results.stream()
                    .filter(result -> result.isWrite() == isWrite)
                    .mapToLong(Result::latencyMs)
                    .sorted()
                    .toArray();
            System.out.printf(
                    Locale.ROOT,
                    "%s: %d %s, median %d ms, maximum %d ms%n",
                    label,
                    latencies.length,
                    isWrite ? "writes" : "searches",
                    latencies[latencies.length / 2],
                    latencies[latencies.length - 1]);
        }
        assertThat(results.stream().map(Result::outcome).filter(outcome -> !outcome.startsWith("200")))
                .isEmpty();
        reset();
    }

    /** Waits until the health of a node contains all phrases. */
    static void awaitHealth(FaultyCluster cluster, int node, String... phrases) {
        Wait.until("the health of node " + node + " to say " + List.of(phrases), () -> {
            String health = send(cluster, node, "GET", "/cluster/health", "").join();
            return Stream.of(phrases).allMatch(health::contains);
        });
    }

    /** Returns the status code and the body, or the reason for having none. */
    static CompletableFuture<String> send(FaultyCluster cluster, int node, String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(cluster.httpUrl(node).resolve(path))
                .header("Content-Type", "application/json")
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " " + response.body())
                .exceptionally(Throwable::toString);
    }

    /** Returns the value of a series in the metrics of a node. */
    static double metric(FaultyCluster cluster, int node, String series) {
        return send(cluster, node, "GET", "/metrics", "")
                .join()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findAny()
                .orElseThrow();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
