package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.transport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class SmallHeapSystemTest {
    private static final int POINTS = 30;
    private static final int CLIENTS = 40;
    private static final int NO_ANSWER = -1;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private int port;

    @Test
    @Tag("slow")
    void concurrentBatchesWithLargeResultsAreAnsweredOrShed(@TempDir Path directory) throws IOException {
        port = FreePorts.find(1).getFirst();
        try (http;
                Shell shell = new Shell(directory)) {
            shell.start(
                    0,
                    "exec %s serve --data %s --port %d --http-port %3$d"
                            .formatted(Shell.grape("-XX:+ExitOnOutOfMemoryError"), directory.resolve("data"), port),
                    Map.of());
            shell.await("readiness", () -> send("GET", "/readyz", "").join() == 200);
            loadLargePayloads();
            String search = "{'query': [1, 2], 'limit': %d, 'with_payload': true}".formatted(POINTS);
            String batch = "{'searches': [" + String.join(",", Collections.nCopies(10, search)) + "]}";

            for (int round = 0; round < 3; round++) {
                List<CompletableFuture<Integer>> replies = IntStream.range(0, CLIENTS)
                        .mapToObj(_ -> send("POST", "/collections/c/points/query/batch", batch))
                        .toList();
                assertThat(replies.stream().map(CompletableFuture::join)).doesNotContain(NO_ANSWER, 500);
            }

            assertThat(send("POST", "/collections/c/points/query", search).join())
                    .isEqualTo(200);
        }
    }

    private void loadLargePayloads() {
        assertThat(send("PUT", "/collections/c", "{'vectors': {'size': 2, 'distance': 'Dot'}}")
                        .join())
                .isEqualTo(200);
        String points = IntStream.range(0, POINTS)
                .mapToObj(id ->
                        "{'id': %d, 'vector': [1, %1$d], 'payload': {'t': '%s'}}".formatted(id, "x".repeat(100_000)))
                .collect(Collectors.joining(",", "{'points': [", "]}"));
        assertThat(send("PUT", "/collections/c/points?wait=true", points).join())
                .isEqualTo(200);
    }

    private CompletableFuture<Integer> send(String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .handle((reply, _) -> reply == null ? NO_ANSWER : reply.statusCode());
    }
}
