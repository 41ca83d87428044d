package io.grape.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.server.TestPorts;
import io.grape.server.security.ApiKey;
import io.grape.server.security.KeyAuthenticator;
import io.grape.server.security.KeyFile;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.ShardHealth;
import io.grape.shards.health.ShardView;
import io.grape.shards.load.ShardLoad;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpEndpointTest {
    private static final HttpSettings ANY_PORT = new HttpSettings(true, HttpSettings.LOOPBACK, 0, null, null);

    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final NodeHealth health = new NodeHealth(failure::get);
    private final AtomicReference<ShardView> shards = new AtomicReference<>();
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    /** Reports one migration and two shards under load. */
    private static final class StubShardView implements ShardView {
        @Override
        public ShardTable table() {
            return ShardTable.of(16, new ShardGroup(1, 2, List.of(1, 2, 3)));
        }

        @Override
        public ShardHealth health(int shard) {
            return shard == 3 ? ShardHealth.SEALED : ShardHealth.OK;
        }

        private static ShardLoad shardLoad(int shard, double cpuNs) {
            ShardLoad.Rates rates = new ShardLoad.Rates(10, 20, 30, cpuNs);
            return new ShardLoad(shard, 1, rates, rates, 7, 2, 99);
        }

        @Override
        public ShardLoad load(int shard) {
            return shard == 4 ? shardLoad(4, 4) : ShardLoad.empty(shard, 1);
        }

        @Override
        public List<ShardLoad> busiest(int limit) {
            return List.of(shardLoad(3, 40), shardLoad(4, 4)).subList(0, Math.min(2, limit));
        }

        @Override
        public List<Migration> migrations() {
            return List.of(new Migration(9, 3, 1, 2, "seal", "running", 100, 5_000));
        }
    }

    @Test
    void startingNodeIsLiveButNotReady() throws Exception {
        try (HttpEndpoint endpoint = open(ANY_PORT)) {
            assertThat(get(endpoint, "/livez").statusCode()).isEqualTo(200);
            assertThat(get(endpoint, "/startupz").statusCode()).isEqualTo(503);
            HttpResponse<String> ready = get(endpoint, "/readyz");
            assertThat(ready.statusCode()).isEqualTo(503);
            assertThat(ready.body()).contains("\"reasons\":[\"the node is starting\"]");
            assertThat(get(endpoint, "/shards").statusCode()).isEqualTo(503);
            assertThat(get(endpoint, "/cluster/health").body()).contains("\"health\":\"red\"");
        }
    }

    @Test
    void scrapeAllocationIsBounded() throws Exception {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (HttpEndpoint endpoint = open(ANY_PORT)) {
            get(endpoint, "/metrics");
            long before = threads.getTotalThreadAllocatedBytes();
            for (int i = 0; i < 10; i++) {
                assertThat(get(endpoint, "/metrics").statusCode()).isEqualTo(200);
            }
            assertThat((threads.getTotalThreadAllocatedBytes() - before) / 10).isBetween(10_000L, 3_000_000L);
        }
    }

    @Test
    void allPathsExceptProbesRequireApiKey() throws Exception {
        ApiKey.Generated generated = ApiKey.generate("scraper", Role.READ, new SecureRandom());
        Path file = directory.resolve("keys.yaml");
        KeyFile.write(file, List.of(generated.key()));
        try (KeyAuthenticator keys = KeyAuthenticator.open(file);
                HttpEndpoint endpoint = HttpEndpoint.open(
                        ANY_PORT,
                        0,
                        new HttpEndpoint.Context(1, health, new PrometheusRegistry(), shards::get, keys))) {
            assertThat(get(endpoint, "/livez").statusCode()).isEqualTo(200);
            for (String path :
                    List.of("/metrics", "/metrics/shards", "/cluster/health", "/shards", "/shards/1", "/x")) {
                HttpResponse<String> rejection = get(endpoint, path);
                assertThat(rejection.statusCode()).as(path).isEqualTo(401);
                assertThat(rejection.headers().firstValue("WWW-Authenticate")).contains("Bearer realm=\"grape\"");
            }
            assertThat(statusWithAuthorization(endpoint, "/metrics", "Bearer " + generated.token()))
                    .isEqualTo(200);
            assertThat(statusWithAuthorization(endpoint, "/cluster/health", "bearer " + generated.token()))
                    .isEqualTo(200);
            for (String invalidHeader : List.of(
                    "Bearer ",
                    "Basic " + generated.token(),
                    "Bearer " + generated.token() + "x",
                    "Bearer " + "y".repeat(5000))) {
                assertThat(statusWithAuthorization(endpoint, "/metrics", invalidHeader))
                        .isEqualTo(401);
            }
        }
    }

    private int statusWithAuthorization(HttpEndpoint endpoint, String path, String header)
            throws IOException, InterruptedException {
        return client.send(
                        HttpRequest.newBuilder(URI.create(endpoint.url() + path))
                                .header("Authorization", header)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .statusCode();
    }

    @Test
    void probesReflectNodeLifecycle() throws Exception {
        try (HttpEndpoint endpoint = open(ANY_PORT)) {
            health.markStarted(List::of);
            assertThat(get(endpoint, "/readyz").statusCode()).isEqualTo(200);
            assertThat(get(endpoint, "/startupz").statusCode()).isEqualTo(200);
            health.markStopping();
            assertThat(get(endpoint, "/readyz").body()).contains("stopping");
            assertThat(get(endpoint, "/livez").statusCode()).isEqualTo(200);
            failure.set(new IllegalStateException("disk"));
            assertThat(get(endpoint, "/livez").statusCode()).isEqualTo(503);
        }
    }

    @Test
    void stalledRequestsDoNotBlockProbes() throws Exception {
        List<Socket> stalledSockets = new ArrayList<>();
        try (HttpEndpoint endpoint = open(ANY_PORT)) {
            for (int i = 0; i < 8; i++) {
                Socket socket = new Socket(
                        HttpSettings.LOOPBACK, URI.create(endpoint.url()).getPort());
                stalledSockets.add(socket);
                socket.getOutputStream().write("GET /livez HTTP/1.1\r\nHost: n".getBytes(StandardCharsets.US_ASCII));
            }
            HttpRequest probe = HttpRequest.newBuilder(URI.create(endpoint.url() + "/livez"))
                    .timeout(Duration.ofSeconds(5))
                    .build();
            assertThat(client.send(probe, HttpResponse.BodyHandlers.ofString()).statusCode())
                    .isEqualTo(200);
        } finally {
            CloseHelper.closeAll(stalledSockets);
        }
    }

    @Test
    void reportsShardsMigrationsAndLoad() throws Exception {
        health.markStarted(List::of);
        shards.set(new StubShardView());
        try (HttpEndpoint endpoint = open(ANY_PORT)) {
            assertThat(get(endpoint, "/shards").body())
                    .contains(
                            "\"epoch\":1",
                            "\"members\":[1,2,3]",
                            "{\"shard\":15,\"group\":1,\"epoch\":1,\"health\":\"ok\"}");
            assertThat(get(endpoint, "/shards/3").body())
                    .isEqualTo("{\"shard\":3,\"group\":1,\"epoch\":1,\"health\":\"sealed\"}");
            assertThat(get(endpoint, "/shards/4").body())
                    .contains("\"rows\":7,\"deletedRows\":2,\"bytes\":99", "\"fiveMinutes\":{\"readsPerSecond\":10.0");
            assertThat(get(endpoint, "/shards/16").statusCode()).isEqualTo(404);
            assertThat(get(endpoint, "/shards/x").statusCode()).isEqualTo(404);
            assertThat(get(endpoint, "/migrations").body()).contains("\"migration\":9", "\"phase\":\"seal\"");
            assertThat(get(endpoint, "/metrics/shards?top=1").body())
                    .contains("\"shard\":3")
                    .doesNotContain("\"shard\":4");
            assertThat(get(endpoint, "/metrics/shards").body()).contains("\"shard\":4");
            assertThat(get(endpoint, "/cluster/health").body()).contains("\"health\":\"green\"");
        }
    }

    @Test
    void metricsAreServedInPrometheusFormat() throws Exception {
        try (HttpEndpoint endpoint = open(ANY_PORT)) {
            HttpResponse<String> metrics = get(endpoint, "/metrics");
            assertThat(metrics.statusCode()).isEqualTo(200);
            assertThat(metrics.headers().firstValue("Content-Type").orElseThrow())
                    .startsWith("text/plain");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/livez2", "/metricsx", "/metrics/other", "/favicon.ico"})
    void unknownPathReturns404WithAvailablePaths(String path) throws Exception {
        try (HttpEndpoint endpoint = open(ANY_PORT)) {
            HttpResponse<String> response = get(endpoint, path);
            assertThat(response.statusCode()).isEqualTo(404);
            assertThat(response.body()).contains("/cluster/health");
        }
    }

    @Test
    void rejectsPostRequests() throws Exception {
        try (HttpEndpoint endpoint = open(ANY_PORT)) {
            HttpRequest post = HttpRequest.newBuilder(URI.create(endpoint.url() + "/shards"))
                    .POST(BodyPublishers.ofString("x"))
                    .build();
            assertThat(client.send(post, HttpResponse.BodyHandlers.ofString()).statusCode())
                    .isEqualTo(405);
        }
    }

    @Test
    void reportsPortInUse() {
        try (HttpEndpoint first = open(ANY_PORT)) {
            int port = URI.create(first.url()).getPort();
            HttpSettings samePort =
                    new HttpSettings(true, HttpSettings.LOOPBACK, HttpSettings.USE_NODE_PORT, null, null);
            assertThatThrownBy(() -> HttpEndpoint.open(samePort, port, newContext()))
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            rejection -> assertThat(rejection.code()).isEqualTo(ErrorCode.PORT_IN_USE))
                    .hasMessageContaining("http.port");
        }
    }

    @Test
    void servesTlsWhenCertificateIsConfigured() throws Exception {
        Path keyStore = directory.resolve("node.p12");
        Path password = Files.writeString(directory.resolve("password"), "for-a-test\n");
        generateCertificate(keyStore, "for-a-test");
        try (HttpEndpoint endpoint = open(new HttpSettings(true, HttpSettings.LOOPBACK, 0, keyStore, password))) {
            assertThat(endpoint.url()).startsWith("https://127.0.0.1:");
            HttpClient tlsClient = HttpClient.newBuilder()
                    .sslContext(sslContextTrusting(keyStore, "for-a-test"))
                    .build();
            HttpResponse<String> response = tlsClient.send(
                    HttpRequest.newBuilder(URI.create(endpoint.url() + "/livez"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).isEqualTo(200);
            assertThatThrownBy(() -> get(endpoint, "/livez")).isInstanceOf(IOException.class);
        }
    }

    @Test
    void rejectsWrongPasswordWithoutRevealingIt() throws Exception {
        Path keyStore = directory.resolve("node.p12");
        generateCertificate(keyStore, "for-a-test");
        Path password = Files.writeString(directory.resolve("password"), "not-that-one");
        assertThatThrownBy(() -> open(new HttpSettings(true, HttpSettings.LOOPBACK, 0, keyStore, password)))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("node.p12")
                .hasMessageNotContaining("not-that-one");
    }

    @Test
    void unreadableKeyStoreDoesNotLeakPort() throws Exception {
        int port = TestPorts.free();
        Path missingKeyStore = directory.resolve("nowhere");
        Path password = Files.writeString(directory.resolve("password"), "for-a-test");
        assertThatThrownBy(() -> open(new HttpSettings(true, HttpSettings.LOOPBACK, port, missingKeyStore, password)))
                .isInstanceOf(GrapeException.class);
        try (HttpEndpoint endpoint = open(new HttpSettings(true, HttpSettings.LOOPBACK, port, null, null))) {
            assertThat(get(endpoint, "/livez").statusCode()).isEqualTo(200);
        }
    }

    private static void generateCertificate(Path keyStore, String password) throws Exception {
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "node",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "SAN=ip:127.0.0.1",
                        "-validity",
                        "2",
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        keyStore.toString(),
                        "-storepass",
                        password)
                .redirectErrorStream(true)
                .start();
        String output = new String(keytool.getInputStream().readAllBytes());
        assertThat(keytool.waitFor()).as(output).isZero();
    }

    private static SSLContext sslContextTrusting(Path keyStore, String password) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(keyStore)) {
            store.load(in, password.toCharArray());
        }
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("node", store.getCertificate("node"));
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context;
    }

    private HttpEndpoint open(HttpSettings settings) {
        return HttpEndpoint.open(settings, 0, newContext());
    }

    private HttpEndpoint.Context newContext() {
        return new HttpEndpoint.Context(1, health, new PrometheusRegistry(), shards::get, null);
    }

    private HttpResponse<String> get(HttpEndpoint endpoint, String path) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create(endpoint.url() + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
