package io.grape.gateway.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.codecs.Role;
import io.grape.gateway.TestCluster;
import io.grape.platform.testing.Wait;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics and the log of requests, across the three protocols. */
class ObservedRequestsTest {
    private static final String TOTAL = "grape_api_requests_total";
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private TestCluster cluster;
    private TextClient grpc;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = TestCluster.start(directory, 1, true);
        grpc = new TextClient(cluster.gateway(0));
        System.setErr(new PrintStream(log, true, UTF_8));
    }

    @AfterEach
    void stop() {
        System.setErr(standardError);
        grpc.close();
        cluster.close();
    }

    private void raw(String request, String headers) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", cluster.gateway(0).httpPort())) {
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n" + headers + "\r\n")
                            .getBytes(UTF_8));
            socket.getInputStream().readAllBytes();
        }
    }

    private double count(String protocol, String route, String status, String collection) {
        return cluster.metric(TOTAL
                + "{collection=\"%s\",protocol=\"%s\",route=\"%s\",status=\"%s\"}"
                        .formatted(collection, protocol, route, status));
    }

    @Test
    void everyRequestIsCountedOnceUnderBoundedLabels() throws IOException {
        cluster.send("PUT", "/collections/films", "{}");
        for (int i = 0; i < 10; i++) {
            raw("GET /collections/films", "");
            raw("GET /collections/films", "Content-Length: -1\r\n");
            cluster.send("GET", "/invented" + i, "");
            cluster.send("GET", "/collections/invented" + i, "");
            cluster.send("POST", "/collections/films/points/count", "{");
            grpc.header("api-key", "wrong");
            grpc.status("Points/Count", "collection_name:'films'");
        }
        grpc.header("api-key", cluster.key(Role.READ));
        grpc.options = CallOptions.DEFAULT.withCompression("gzip");
        grpc.call("Points/Count", "collection_name:'films'");

        Wait.until("62 requests", () -> cluster.metric(TOTAL) == 62);
        assertThat(List.of(
                        count("rest", "GET /collections/{name}", "401", ""),
                        count("rest", "unknown", "400", ""),
                        count("rest", "unknown", "404", ""),
                        count("rest", "GET /collections/{name}", "404", ""),
                        count("rest", "POST /collections/{name}/points/count", "400", "films"),
                        count("grpc", "qdrant.Points/Count", "UNAUTHENTICATED", "")))
                .containsOnly(10.0);
        assertThat(count("grpc", "qdrant.Points/Count", "OK", "films")).isEqualTo(1);
        assertThat(cluster.metric("grape_api_request_seconds_count")).isEqualTo(62);

        byte[] key = cluster.key(Role.ADMIN).getBytes(UTF_8);
        try (GrapeClient client = GrapeClient.connect(
                cluster.node(0).clientConfig().credentials(key).build())) {
            client.collection("films").count();
            assertThat(cluster.metric(TOTAL, "native", "films", "OK")).isEqualTo(1);
            client.dropCollection("films");
        }
        Wait.until("the series to go", () -> cluster.metric("grape_api_", "films") == 0);
        assertThat(cluster.send(cluster.gateway(0), cluster.scopedKey(), "GET", "/metrics", "")
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void collectionsBeyondTheLimitShareTheirSeries() {
        for (int collection = 0; collection < 40; collection++) {
            cluster.send("PUT", "/collections/c" + collection, "{}");
            for (int route = 0; route < 25; route++) {
                cluster.node(0).apiMetrics().record("test", "r" + route, "200", "c" + collection, 1);
            }
        }
        String page = cluster.send("GET", "/metrics", "").body();
        assertThat(page.lines().filter(line -> line.startsWith(TOTAL))).hasSizeBetween(500, 530);
        assertThat(cluster.metric(TOTAL, "\"test\"")).isEqualTo(1000);
        assertThat(count("test", "r0", "200", "<other>")).isPositive();
    }

    @Test
    void failuresAreLoggedWithSanitizedIdsAtALimitedRate() throws IOException {
        raw(
                "GET /collections",
                "X-Request-Id: a\" status=200\té" + "x".repeat(500) + "\r\ntraceparent: " + TRACE + "\r\n");
        grpc.header("x-request-id", "job-7");
        assertThat(grpc.status("Points/Count", "").getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        Wait.until("the call's line", () -> log.toString(UTF_8).contains("x-request-id=job-7"));
        assertThat(log.toString(UTF_8))
                .contains("Failed request: protocol=rest route=\"GET /collections\" status=401")
                .contains("x-request-id=\"a' status=200???xx", "traceparent=" + TRACE)
                .doesNotContain("x".repeat(200));

        int sent = 0;
        while (!log.toString(UTF_8).matches("(?s).*Failed request[^\n]*suppressed=[1-9].*")) {
            assertThat(sent++).isLessThan(20_000);
            cluster.send("GET", "/invented", "");
        }
    }
}
