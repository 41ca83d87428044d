package io.grape.server.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The endpoint's vector for a text is its length. It asks for a very short pause after a failure, so that no test waits. */
class EmbeddingJobTest {
    private static final List<String> TEXTS =
            IntStream.rangeClosed(1, 70).mapToObj("x"::repeat).toList();

    private final List<String> paid = new CopyOnWriteArrayList<>();
    private final List<JsonNode> calls = new CopyOnWriteArrayList<>();
    private volatile ToIntFunction<List<String>> status = _ -> 200;
    private volatile String retryAfter = "0.02";
    private volatile Headers headers;
    private volatile URI target;
    private HttpServer server;
    private EmbeddingEndpoint endpoint;
    private Path key;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        key = Files.writeString(directory.resolve("key"), "secret");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        endpoint = open("http://" + address() + "/v1", Map.of());
    }

    @AfterEach
    void stop() {
        endpoint.close();
        server.stop(0);
    }

    private String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private EmbeddingEndpoint open(String url, Map<String, String> environment) {
        return EmbeddingEndpoint.open(new EmbeddingModel("m", url, null, key, null, "", "", 0, 32, 4, 30), environment);
    }

    private void answer(HttpExchange exchange) throws IOException {
        JsonNode request = Trees.fromJson(exchange.getRequestBody().readAllBytes());
        List<String> texts =
                request.path("input").valueStream().map(JsonNode::asString).toList();
        calls.add(request);
        headers = exchange.getRequestHeaders();
        target = exchange.getRequestURI();
        int code = status.applyAsInt(texts);
        if (code == 200) {
            texts.stream().filter(TEXTS::contains).forEach(paid::add);
        }
        byte[] body = texts.stream()
                .map(text -> "{\"embedding\":[" + text.length() + "]}")
                .collect(Collectors.joining(",", "{\"data\":[", "]}"))
                .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().add("Retry-After", retryAfter);
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private List<float[]> run(List<String> texts, String scope) {
        return new EmbeddingJob(endpoint, texts, true, 1, System.nanoTime() + TimeUnit.SECONDS.toNanos(60)).run(scope);
    }

    private GrapeException failure() {
        return catchThrowableOfType(GrapeException.class, () -> run(TEXTS, "ann"));
    }

    private void assertEachTextIsEmbeddedAndPaidOnce(List<String> texts) {
        assertThat(run(texts, "ann"))
                .extracting(vector -> (int) vector[0])
                .isEqualTo(texts.stream().map(String::length).toList());
        assertThat(paid).containsExactlyInAnyOrderElementsOf(texts);
    }

    @ParameterizedTest
    @ValueSource(ints = {408, 409, 429, 500, 503})
    void onlyTheFailedCallIsRepeated(int code) {
        status = _ -> calls.size() == 2 ? code : 200;

        assertEachTextIsEmbeddedAndPaidOnce(TEXTS);
        assertThat(calls).hasSize(4).noneMatch(call -> call.has("encoding_format"));
    }

    @Test
    void repeatedRequestPaysOnlyForTheRestUnlessItHasAnotherCaller() {
        status = _ -> calls.size() == 2 ? 401 : 200;
        GrapeException failure = failure();
        assertThat(failure.details().retryAfterMs()).isNegative();

        assertEachTextIsEmbeddedAndPaidOnce(TEXTS);
        run(TEXTS, "bob");
        assertThat(paid).hasSize(2 * TEXTS.size());
    }

    @Test
    void textThatRepeatsIsPaidOnce() {
        assertThat(run(List.of("x", "xx", "x"), "ann"))
                .extracting(vector -> vector[0])
                .containsExactly(1f, 2f, 1f);
        assertThat(paid).containsExactly("x", "xx");
    }

    @Test
    void pauseThatOutlastsTheRequestIsPassedOnAndKept() {
        retryAfter = "100";
        status = _ -> calls.size() == 2 ? 429 : 200;

        for (int attempt = 0; attempt < 2; attempt++) {
            GrapeException failure = failure();
            assertThat(failure.code()).isEqualTo(ErrorCode.RATE_LIMITED);
            assertThat(failure.details().retryAfterMs()).isBetween(60_000, 100_000);
            assertThat(failure.details().actual()).isEqualTo(32);
            assertThat(calls).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 413, 429, 500})
    void callsShrinkToTheLimitOfTheEndpoint(int code) {
        status = texts -> texts.size() > 10 ? code : 200;

        assertEachTextIsEmbeddedAndPaidOnce(TEXTS);
        assertThat(endpoint.batchLimit()).isEqualTo(code == 429 ? 32 : 8);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 422, 500})
    void refusedTextIsNamed(int code) {
        status = texts -> texts.contains(TEXTS.get(40)) ? code : 200;

        GrapeException failure = failure();
        assertThat(failure.code()).isEqualTo(ErrorCode.VALIDATION_FAILED);
        assertThat(failure).hasMessageContainingAll("status " + code, "41 characters");
        assertThat(failure.details().actual()).isEqualTo(40);
        assertThat(endpoint.batchLimit()).isEqualTo(32);
        assertEachTextIsEmbeddedAndPaidOnce(
                TEXTS.stream().filter(text -> text.length() != 41).toList());
    }

    @ParameterizedTest
    @CsvSource({"400, 1", "400, 4", "500, 1", "500, 6", "503, 1"})
    void outageIsNotBlamedOnAText(int code, int goodCalls) {
        status = texts -> calls.size() > goodCalls || texts.contains(TEXTS.get(40)) ? code : 200;

        GrapeException failure = failure();
        assertThat(failure.code()).isEqualTo(ErrorCode.IO_FAILURE);
        assertThat(failure.details().retryAfterMs() >= 0).isEqualTo(code != 400);
        assertThat(calls).hasSizeLessThan(20);
    }

    @Test
    void azureDeploymentGetsItsVersionAndKeyThroughTheProxy() {
        endpoint = open(
                "http://models.test/openai/deployments/d?api-version=2024-10-21",
                Map.of("HTTP_PROXY", "http://ann:p%40ss@" + address()));

        assertEachTextIsEmbeddedAndPaidOnce(TEXTS);
        assertThat(target).hasToString("http://models.test/openai/deployments/d/embeddings?api-version=2024-10-21");
        assertThat(headers.getFirst("api-key")).isEqualTo("secret");
        assertThat(headers.getFirst("Proxy-Authorization")).isEqualTo("Basic YW5uOnBAc3M=");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://api.example.org    | other.org, ample.org | true
            https://api.example.org    | a.org, example.org   | false
            https://api.example.org    | .EXAMPLE.org         | false
            https://api.example.org:81 | api.example.org:81   | false
            https://api.example.org    | *                    | false
            https://localhost:81       | a.org                | false
            https://127.0.0.1          | a.org                | false
            http://api.example.org     | a.org                | false
            """)
    void proxyServesItsSchemeExceptForExemptHosts(URI url, String exemptions, boolean isUsed) {
        Map<String, String> environment = Map.of("https_proxy", "proxy.test:3128", "NO_PROXY", exemptions);

        assertThat(EnvironmentProxy.of(url, environment) != null).isEqualTo(isUsed);
    }

    @Test
    void unsupportedProxyIsRejectedWithoutItsPassword() {
        assertThatThrownBy(() -> open("https://models.test", Map.of("all_proxy", "socks5://ann:hidden@proxy.test")))
                .hasMessageContaining("all_proxy")
                .hasMessageNotContaining("hidden");
    }
}
