package io.grape.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.gateway.core.GatewaySettings;
import io.grape.platform.testing.Wait;
import io.grape.transport.tls.DevelopmentCa;
import io.grape.transport.tls.TlsContext;
import io.grape.transport.tls.TlsFiles;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.qdrant.client.QueryFactory;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import javax.net.SocketFactory;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that idle, hang up, pipeline or ask for compression. */
class HttpConnectionsTest {
    private static final int MAX_CONNECTIONS = 16;
    private static final String TEXT = "dry red wine ".repeat(10_000);
    private static final String PROBE = "GET /livez HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

    @TempDir
    private static Path directory;

    private static TestCluster cluster;
    private static TlsFiles files;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private SocketFactory sockets = SocketFactory.getDefault();
    private Gateway gateway;

    @BeforeAll
    static void createCollectionThatIsSlowToSearch() throws IOException {
        cluster = TestCluster.start(directory, 1, false);
        files = DevelopmentCa.issue(directory.resolve("tls"), "node", List.of("127.0.0.1"));
        put("", "{'vectors':{'size':2,'distance':'Dot','multivector_config':{'comparator':'max_sim'}}}");
        put("/points", "{'points':[{'id':0,'vector':[[1,1]],'payload':{'text':'" + TEXT + "'}}]}");
        List<String> points = IntStream.range(1, 500)
                .mapToObj(id -> "{'id':" + id + ",'vector':" + Collections.nCopies(100, "[1,2]") + "}")
                .toList();
        put("/points", "{'points':" + points + "}");
    }

    private static void put(String path, String body) {
        assertThat(cluster.send("PUT", "/collections/slow" + path, body.replace('\'', '"'))
                        .body())
                .contains("\"ok\"");
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeAll() {
        CloseHelper.quietCloseAll(opened.reversed());
    }

    private void start(boolean hasTls) throws Exception {
        GatewaySettings settings = TestSettings.loopback(
                new GatewaySettings.Limits(8 << 20, 8, MAX_CONNECTIONS, 400 << 20, Duration.ofHours(1)));
        if (hasTls) {
            settings = TestSettings.loopback(
                    settings.limits(), TlsContext.load(files, System::nanoTime).keyManager());
            sockets = HttpSecurityTest.trusting(files.ca()).getSocketFactory();
        }
        gateway = Gateway.start(settings, cluster.host(0));
        opened.add(gateway);
    }

    private Socket open(SocketFactory factory, int port, String text) throws IOException {
        Socket socket = factory.createSocket("127.0.0.1", port);
        opened.add(socket);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return socket;
    }

    private Socket open(String text) throws IOException {
        return open(sockets, gateway.httpPort(), text);
    }

    private static String readAll(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }

    private Socket startSlowBatch(int searches) throws IOException {
        String search = "{\"query\":" + Collections.nCopies(1000, "[2,1]") + "}";
        String body = "{\"searches\":" + Collections.nCopies(searches, search) + "}";
        Socket socket = open(
                "POST /collections/slow/points/query/batch?timeout=600 HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                        + body.length() + "\r\n\r\n" + body);
        Wait.until("the batch to run", () -> cluster.metric("grape_queries_pending") > 0);
        return socket;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void probeSucceedsBesideMoreIdleAndStalledConnectionsThanTheLimit(boolean hasTls) throws Exception {
        start(hasTls);
        Socket oldest = open(SocketFactory.getDefault(), gateway.httpPort(), "");
        for (int i = 0; i < MAX_CONNECTIONS; i++) {
            open(SocketFactory.getDefault(), gateway.httpPort(), "");
            open(SocketFactory.getDefault(), gateway.grpcPort(), "");
            open("GET /livez HTTP/1.1\r\nHo");
            open("POST /collections/slow/points HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{");
        }
        assertThat(readAll(open(PROBE))).startsWith("HTTP/1.1 200");
        assertThat(readAll(oldest)).doesNotContain("HTTP");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readIsCancelledWhenItsClientHangsUp(boolean hasTls) throws Exception {
        start(hasTls);
        double before = cluster.metric("grape_api_requests_total", "status=\"499\"");
        double cancelled = cluster.metric("grape_queries_cancelled_total");
        startSlowBatch(300).close();

        Wait.until("the request to end", () -> cluster.metric("grape_api_requests_total", "status=\"499\"") > before);
        Wait.until("a worker to stop", () -> cluster.metric("grape_queries_cancelled_total") > cancelled);
        Wait.until("the workers to be free", () -> cluster.metric("grape_queries_pending") == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void slowReadSurvivesPipeliningAndAFloodOfConnections(boolean hasTls) throws Exception {
        start(hasTls);
        Socket socket = startSlowBatch(6);
        socket.getOutputStream().write(PROBE.getBytes(ISO_8859_1));
        for (int i = 0; i < 2 * MAX_CONNECTIONS; i++) {
            open(SocketFactory.getDefault(), gateway.httpPort(), "");
        }
        assertThat(readAll(socket))
                .startsWith("HTTP/1.1 200")
                .contains("\"score\"")
                .endsWith("healthz check passed");
    }

    @Test
    void bodiesThatWaitForTheirBudgetLeaveRoomForSmallRequests() throws Exception {
        GatewaySettings.Limits limits = new GatewaySettings.Limits(8 << 20, 8, 32, 16 << 20, Duration.ofHours(1));
        gateway = Gateway.start(TestSettings.loopback(limits), cluster.host(0));
        opened.add(gateway);
        double before = cluster.metric("grape_api_requests_total", "status=\"429\"");
        String stalled =
                "POST /collections/slow/points/count HTTP/1.1\r\nHost: localhost\r\nContent-Length: 8000000\r\n\r\n";
        for (int i = 0; i < 20; i++) {
            open(stalled + " ".repeat(40_000));
        }
        Wait.until(
                "a body to be rejected", () -> cluster.metric("grape_api_requests_total", "status=\"429\"") > before);

        Wait.until(
                "a small request to succeed",
                () -> readAll(open(PROBE.replace("/livez", "/collections"))).startsWith("HTTP/1.1 200"));
    }

    @Test
    void grpcBatchIsCancelledWhenItsClientHangsUp() throws Exception {
        start(false);
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", gateway.grpcPort(), InsecureChannelCredentials.create())
                .build();
        Points.QueryPoints search = Points.QueryPoints.newBuilder()
                .setCollectionName("slow")
                .setQuery(QueryFactory.nearest(
                        Collections.nCopies(1000, new float[] {2, 1}).toArray(float[][]::new)))
                .build();
        double before = cluster.metric("grape_queries_cancelled_total");
        var _ = PointsGrpc.newFutureStub(channel)
                .queryBatch(Points.QueryBatchPoints.newBuilder()
                        .setCollectionName("slow")
                        .addAllQueryPoints(Collections.nCopies(100, search))
                        .build());
        Wait.until("the batch to run", () -> cluster.metric("grape_queries_pending") > 0);
        channel.shutdownNow();

        Wait.until("a worker to stop", () -> cluster.metric("grape_queries_cancelled_total") > before);
        Wait.until("the workers to be free", () -> cluster.metric("grape_queries_pending") == 0);
        assertThat(cluster.metric("grape_api_requests_total", "QueryBatch", "CANCELLED"))
                .isEqualTo(1);
    }

    @Test
    void writeIsAppliedAlthoughItsClientHangsUp() throws Exception {
        start(false);
        // The first request lets the node find the owner of the socket, which a closed one no longer has.
        try (Socket socket = open("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            socket.getInputStream().skipNBytes(socket.getInputStream().available());
            socket.getOutputStream()
                    .write("PUT /collections/left HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}"
                            .getBytes(ISO_8859_1));
        }
        Wait.until(
                "the collection",
                () -> cluster.send("GET", "/collections/left", "").statusCode() == 200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /points/0 | gzip, identity;q=0 | X-Other         | true
            /points/0 | GZIP, *; q=0.0     | X-Other         | true
            /points/0 | br, gzip;q=0.5     | X-Forwarded-For | true
            /points/0 | gzip, deflate      | X-Other         | false
            /points/0 | gzip;q=0           | X-Forwarded-For | false
            /exists   | gzip               | X-Forwarded-For | false
            """)
    void largeResponseIsCompressedUnlessALocalClientCanDoWithout(
            String path, String accepted, String header, boolean isCompressed) throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        opened.add(client);
        HttpResponse<byte[]> response = client.send(
                HttpRequest.newBuilder(URI.create(cluster.gateway(0).httpUrl() + "/collections/slow" + path))
                        .headers("Accept-Encoding", accepted, header, "192.0.2.1")
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());

        assertThat(response.headers().firstValue("Content-Encoding").isPresent())
                .isEqualTo(isCompressed);
        byte[] body = isCompressed
                ? new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes()
                : response.body();
        assertThat(new String(body, ISO_8859_1))
                .contains(path.equals("/exists") ? "true" : TEXT)
                .endsWith("}");
    }
}
