package io.grape.gateway.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Role;
import io.grape.gateway.Gateway;
import io.grape.gateway.TestCluster;
import io.grape.gateway.TestSettings;
import io.grape.gateway.core.GatewaySettings;
import io.grape.model.json.Trees;
import io.grape.platform.testing.Wait;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Two nodes, and an endpoint whose vector for a text is the two numbers at its end. Node 1 points "a" at another model. */
class EmbeddingTest {
    private static final String SECRET = "sk-very-secret";
    private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();
    private static final List<JsonNode> CALLS = new CopyOnWriteArrayList<>();
    private static final AtomicInteger COLLECTIONS = new AtomicInteger();

    private static volatile CompletableFuture<Void> gate;
    private static volatile String forcedAnswer;
    private static HttpServer endpoint;
    private static TestCluster cluster;

    private final String name = "c" + COLLECTIONS.incrementAndGet();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext("/v1/embeddings", EmbeddingTest::answer);
        endpoint.setExecutor(THREADS);
        endpoint.start();
        Files.writeString(directory.resolve("secret"), SECRET + "\n");
        String url = "http://127.0.0.1:" + endpoint.getAddress().getPort() + "/v1";
        cluster = TestCluster.start(directory, 2, 3, true, node -> """
                embedding:
                  models:
                  - {name: a, url: '%1$s', model: a%2$d, api-key-file: secret, batch-size: 50, concurrency: 2,
                     query-prefix: 'q: ', document-prefix: 'd: '}
                  - {name: b, url: '%1$s/embeddings', api-key-file: secret}
                  - {name: hasty, url: '%1$s', api-key-file: secret, timeout-s: 1}""".formatted(url, node));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        endpoint.stop(0);
    }

    @BeforeEach
    void createCollection() {
        gate = CompletableFuture.completedFuture(null);
        forcedAnswer = null;
        CALLS.clear();
        ok(
                "PUT",
                "",
                "{'vectors':{'':{'size':2,'distance':'Dot'},'v':{'size':2,'distance':'Dot'}},'sparse_vectors':{'s':{}}}");
    }

    @AfterEach
    void openGate() {
        gate.complete(null);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        JsonNode request = Trees.fromJson(exchange.getRequestBody().readAllBytes());
        CALLS.add(request);
        gate.join();
        JsonNode texts = request.path("input");
        String reversed = IntStream.iterate(texts.size() - 1, i -> i >= 0, i -> i - 1)
                .mapToObj(i -> "{'index':%d,'embedding':[%s]}"
                        .formatted(i, texts.get(i).asString().replaceFirst(".* ", "")))
                .collect(Collectors.joining(",", "200 {'data':[", "]}"));
        boolean hasKey =
                ("Bearer " + SECRET).equals(exchange.getRequestHeaders().getFirst("Authorization"));
        String answer = !hasKey ? "401 no" : forcedAnswer != null ? forcedAnswer : reversed;
        byte[] body = answer.substring(4).replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().add("Location", "/v1/embeddings");
            exchange.sendResponseHeaders(Integer.parseInt(answer.substring(0, 3)), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** In a body, {@code a<1,0>} stands for a document of the model "a". */
    private HttpResponse<String> send(Gateway gateway, String key, String method, String path, String body) {
        String json =
                body.replaceAll("(\\w+)<([^>]*)>", "{'text':'$2','model':'$1'}").replace('\'', '"');
        return cluster.send(gateway, key, method, "/collections/" + name + path, json);
    }

    private HttpResponse<String> send(String method, String path, String body) {
        return send(cluster.gateway(0), cluster.key(Role.ADMIN), method, path, body);
    }

    private JsonNode ok(String method, String path, String body) {
        HttpResponse<String> reply = send(method, path, body);
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return Trees.fromJson(reply.body()).path("result");
    }

    private static String upsert(String vector) {
        return "{'points':[{'id':1,'vector':" + vector + "}]}";
    }

    private static <T> CompletableFuture<T> async(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, THREADS);
    }

    private void assertNothingWritten() {
        assertThat(ok("POST", "/points/count", "{}").path("count").asInt()).isZero();
        assertThat(cluster.send("GET", "/grape/v1/collections/" + name, "").body())
                .doesNotContain("(");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            PUT  | /points         | {'points':[{'id':1,'vector':a<1,2>,'payload':{'vector':b<x>}}]}     | {'':[1.0,2.0]}
            PUT  | /points         | {'points':[{'id':1,'vector':{'':a<1,2>,'v':b<3,4>}}]}               | {'':[1.0,2.0],'v':[3.0,4.0]}
            PUT  | /points         | {'batch':{'ids':[2,1],'vectors':[a<5,6>,a<1,2>]}}                   | {'':[1.0,2.0]}
            PUT  | /points         | {'batch':{'ids':[2,1],'vectors':{'v':[[5,6],a<1,2>],'s':[bm25<x>,bm25<the>]}}} | {'v':[1.0,2.0]}
            PUT  | /points/vectors | {'points':[{'id':1,'vector':{'v':a<1,2>}}]}                         | {'v':[1.0,2.0]}
            POST | /points/batch   | {'operations':[{'upsert':{'points':[{'id':1,'vector':a<1,2>}]}},{'update_vectors':{'points':[{'id':1,'vector':{'v':a<3,4>}}]}}]} | {'':[1.0,2.0],'v':[3.0,4.0]}
            """)
    void writeStoresTheVectorsOfItsDocuments(String method, String path, String body, String expected) {
        ok("PUT", "/points", upsert("{}"));
        ok(method, path, body);
        JsonNode stored = ok("GET", "/points/1", "").path("vector");
        Trees.fromJson(expected.replace('\'', '"'))
                .forEachEntry((vector, value) -> assertThat(stored.isArray() ? stored : stored.path(vector))
                        .isEqualTo(value));
        assertThat(CALLS)
                .allMatch(call -> call.path("model").asString().equals("b")
                        || call.at("/input/0").asString().startsWith("d: "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/query {'using':'v','query':a<1,0>}",
                "/query {'using':'v','query':{'nearest':a<1,0>,'mmr':{'diversity':0.3}}}",
                "/query {'using':'v','query':{'recommend':{'positive':[a<1,0>,[2,1],2],'negative':[a<0,1>]}}}",
                "/query {'using':'v','query':{'discover':{'target':a<1,0>,'context':[{'positive':a<0,1>,'negative':a<1,1>}]}}}",
                "/query {'using':'v','query':{'context':{'positive':a<0,1>,'negative':a<1,0>}}}",
                "/query {'using':'v','query':{'relevance_feedback':{'target':a<1,0>,'feedback':[{'example':a<0,1>,'score':1},{'example':a<1,1>,'score':0}],'strategy':{'naive':{'a':1,'b':1,'c':1}}}}}",
                "/query {'prefetch':[{'prefetch':{'query':b<0,1>},'using':'v','query':a<1,0>},{'using':'s','query':bm25<x>}],'query':{'fusion':'dbsf'}}",
                "/query/groups {'using':'v','query':a<1,0>,'group_by':'g'}",
                "/query/batch {'searches':[{'using':'v','query':a<1,0>},{'query':b<0,1>},{'using':'v','query':a<0,1>}]}",
                "/search {'vector':{'name':'v','vector':a<1,0>},'limit':3}",
                "/recommend {'using':'v','positive':[a<1,0>],'limit':3}"
            })
    void queryWithDocumentsEqualsOneWithTheirVectors(String request) {
        ok(
                "PUT",
                "/points",
                IntStream.rangeClosed(1, 4)
                        .mapToObj(i -> "{'id':%d,'vector':{'':b<%1$d,%d>,'v':a<%2$d,%1$d>},'payload':{'g':%1$d}}"
                                .formatted(i, 20 - i * i))
                        .collect(Collectors.joining(",", "{'points':[", "]}")));
        CALLS.clear();
        String[] parts = request.split(" ");
        assertThat(ok("POST", "/points" + parts[0], parts[1]).toString())
                .contains("score")
                .isEqualTo(ok("POST", "/points" + parts[0], parts[1].replaceAll("[ab]<([^>]*)>", "[$1]"))
                        .toString());
        assertThat(CALLS)
                .filteredOn(call -> call.path("model").asString().equals("a0"))
                .singleElement()
                .matches(call -> call.at("/input/0").asString().startsWith("q: "));
    }

    @Test
    void grpcEmbedsWritesAndQueries() {
        try (TextClient grpc = new TextClient(cluster.gateway(0))) {
            grpc.header("api-key", cluster.key(Role.WRITE));
            String in = "collection_name: '" + name + "' ";
            grpc.call(
                    "Points/Upsert", in + "points {id {num: 1} vectors {vector {document {text: '3,4' model: 'a'}}}}");
            grpc.call(
                    "Points/UpdateBatch",
                    in
                            + "operations {update_vectors {points {id {num: 1} vectors {vectors {vectors {key: 'v' value {document {text: '5,6' model: 'b'}}}}}}}}");
            String query = "query {nearest {document {text: '0,1' model: 'b'}}}";
            assertThat(grpc.call("Points/QueryBatch", in + "query_points {using: 'v' " + query + "}")
                            .toString())
                    .contains("score: 6.0");
            assertThat(grpc.status("Points/Query", in + query).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        }
    }

    @Test
    void manyDocumentsAreBatchedAndKeepTheirOrder() {
        ok(
                "PUT",
                "/points",
                IntStream.range(0, 300)
                        .mapToObj(i -> "{'id':%d,'vector':a<%1$d,1>}".formatted(i))
                        .collect(Collectors.joining(",", "{'points':[", "]}")));
        assertThat(CALLS).hasSize(7).allMatch(call -> call.path("input").size() <= 50);
        assertThat(ok("POST", "/points/scroll", "{'limit':300,'with_vector':true}")
                        .path("points"))
                .hasSize(300)
                .allMatch(point -> point.path("vector").findValue("") == null
                        ? point.at("/vector/0").asInt() == point.path("id").asInt()
                        : point.path("vector").path("").path(0).asInt()
                                == point.path("id").asInt());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            401 wrong key sk-very-secret                                         | 503 | status 401
            429 insufficient_quota sk-very-secret                                | 503 | (insufficient_quota)
            307 moved                                                            | 503 | Redirects
            200 sk-very-secret                                                   | 503 | other than JSON
            200 {'data':[{'embedding':[1,2]}]}                                   | 503 | 1 vectors for 2 texts
            200 {'data':[{'index':1,'embedding':[1,2]},{'index':1,'embedding':[1,2]}]} | 503 | index
            200 {'data':[{'embedding':[1,2]},{'embedding':[1,2,3]}]}             | 400 | 3 dimensions
            200 {'data':[{'embedding':[1,2]},{'embedding':[1,1e99]}]}            | 503 | finite
            200 {'data':[{'embedding':[1,2]},{'embedding':[1,null]}]}            | 503 | finite
            200 {'data':[{'embedding':[1,2]},{'embedding':'AAAA'}]}              | 503 | not an array
            200 {'data':[{'embedding':[1,2]},{'embedding':[3e38,1]}]}            | 503 | norm exceeds
            200 LARGE                                                            | 503 | exceeded
            """)
    void wrongAnswerWritesNothingAndRevealsNoSecret(String answer, int status, String message) {
        forcedAnswer = answer.replace("LARGE", " ".repeat(1 << 20));
        HttpResponse<String> reply = send("PUT", "/points", "{'batch':{'ids':[1,2],'vectors':[a<1,0>,a<0,1>]}}");
        assertThat(reply.body()).contains(message).doesNotContain(SECRET, "127.0.0.1");
        assertThat(reply.statusCode()).isEqualTo(status);
        assertThat(CALLS).hasSize(1);
        assertNothingWritten();
    }

    @ParameterizedTest
    @CsvSource({"400, 503, refuses every text", "429, 429, retry later", "502, 503, status 502"})
    void lastingFailureWritesNothingAndRevealsNoSecret(int answer, int status, String message) {
        forcedAnswer = answer + " " + SECRET;
        HttpResponse<String> reply = send("PUT", "/points?timeout=1", upsert("a<1,0>"));
        assertThat(reply.body()).contains(message).doesNotContain(SECRET, "127.0.0.1");
        assertThat(reply.statusCode()).isEqualTo(status);
        assertNothingWritten();
    }

    @Test
    void exampleIsNotTakenFromTheVectorOfAnotherModel() {
        ok("PUT", "/points", upsert("{'':a<1,0>,'v':b<1,0>}"));
        String query = "{'query':1,'lookup_from':{'collection':'" + name + "','vector':'%s'}}";

        ok("POST", "/points/query", query.formatted(""));
        assertThat(send("POST", "/points/query", query.formatted("v")).body()).contains("cannot be compared");
    }

    @Test
    void longTextsArriveWholeUpToTheLimit() {
        String longest = "語".repeat(MessageLimits.MAX_EMBED_CHARS - 4) + " 1,2";
        String body = "{'batch':{'ids':[1,2],'vectors':[{'model':'b','text':'%s'},{'model':'b','text':'%s'}]}}";
        String other = longest.replace("1,2", "3,4");
        ok("PUT", "/points", body.formatted(longest, other));
        assertThat(CALLS).extracting(call -> call.at("/input/0").asString()).containsExactly(longest, other);
        assertThat(send("PUT", "/points", body.formatted("x" + longest, other)).statusCode())
                .isEqualTo(422);
    }

    @Test
    void lateAnswerWritesNothingAndIsRequestedOnce() {
        gate = new CompletableFuture<>();
        var byModel = async(() -> send("PUT", "/points", upsert("hasty<1,0>")));
        var byRequest = async(() -> send("PUT", "/points?timeout=2", upsert("a<1,0>")));
        for (HttpResponse<String> reply : List.of(byModel.join(), byRequest.join())) {
            assertThat(reply.statusCode()).as(reply.body()).isEqualTo(408);
        }
        assertThat(byModel.join().body()).contains("did not answer within 1000 ms");
        assertThat(CALLS).hasSize(2);
        assertNothingWritten();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'points':[{'id':1,'vector':unknown<1,0>}]}                                     | a, b, hasty or qdrant/bm25
            {'points':[{'id':1,'vector':{'':a<1,0>,'absent':a<1,0>}}]}                      | absent
            {'points':[{'id':1,'vector':{'s':a<1,0>}}]}                                     | is sparse
            {'points':[{'id':1,'vector':a<1,0>},{'id':2,'vector':b<1,0>}]}                  | for one vector
            {'points':[{'id':1,'vector':a<1,0>},{'id':-2,'vector':a<1,0>}]}                 | point id
            {'points':[{'id':1,'vector':{'text':'1,0','model':'a','options':{'url':'x'}}}]} | applies only to qdrant/bm25
            {'points':[{'id':1,'vector':{'text':'1,0','model':'a','url':'x'}}]}             | unknown member
            {'points':[{'id':1,'vector':{'image':'x','model':'a'}}]}                        | image
            """)
    void invalidRequestDoesNotReachTheEndpoint(String body, String message) {
        HttpResponse<String> reply = send("PUT", "/points", body);
        assertThat(reply.body()).contains(message);
        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(CALLS).isEmpty();
    }

    @Test
    void onlyAnAuthorizedRequestReachesTheEndpoint() {
        String access = "{'access':[{'collection':'" + name + "','access':'%s'},{'collection':'other','access':'rw'}]}";
        String reader = TestCluster.token(access.formatted("r"));
        Gateway gateway = cluster.gateway(0);
        for (String key : List.of("wrong", cluster.key(Role.READ), cluster.scopedKey(), reader)) {
            assertThat(send(gateway, key, "PUT", "/points", upsert("a<1,0>")).statusCode())
                    .isIn(401, 403);
        }
        assertThat(send(gateway, cluster.scopedKey(), "POST", "/points/query", "{'query':a<1,0>}")
                        .statusCode())
                .isEqualTo(403);
        assertThat(send("PUT", "-absent/points", upsert("a<1,0>")).statusCode()).isEqualTo(404);
        assertThat(CALLS).isEmpty();

        assertThat(send(gateway, reader, "POST", "/points/query", "{'query':b<1,0>}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(send(gateway, TestCluster.token(access.formatted("prw")), "PUT", "/points", upsert("a<1,0>"))
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void vectorKeepsItsModelOnEveryNodeAndInASnapshotUntilAnAdministratorChangesIt() throws IOException {
        ok("PUT", "/points", upsert("a<1,0>"));
        String snapshot = ok("POST", "/snapshots", "").path("name").asString();
        try (var files = Files.walk(cluster.host(0).snapshotDirectory())) {
            Path file = files.filter(path -> path.endsWith(snapshot)).findAny().orElseThrow();
            ok("PUT", "/snapshots/recover", "{'location':'" + file.toUri() + "'}");
        }
        CALLS.clear();
        String admin = cluster.key(Role.ADMIN);
        assertThat(List.of(
                        send("PUT", "/points", upsert("b<1,0>")),
                        send("POST", "/points/query", "{'query':b<1,0>}"),
                        send(cluster.gateway(1), admin, "PUT", "/points", upsert("a<1,0>")),
                        send(cluster.gateway(1), admin, "POST", "/points/query", "{'query':a<1,0>}")))
                .allSatisfy(reply ->
                        assertThat(reply.body()).contains("holds embeddings of the model a (a0, document prefix"));
        assertThat(CALLS).isEmpty();
        assertThat(ok("GET", "", "").toString()).doesNotContain("embedding_model");

        ok("PATCH", "", "{'vectors':{'':{'embedding_model':'b'}}}");
        assertThat(send("PUT", "/points", upsert("a<1,0>")).statusCode()).isEqualTo(400);
        ok("PUT", "/points", upsert("b<1,0>"));
    }

    @Test
    void writeThatDoesNotFitTheSchemaRecordsNoModel() {
        ok("PATCH", "", "{'strict_mode_config':{'enabled':true,'upsert_max_batchsize':1}}");
        String point = "{'id':1,'vector':a<1,0>}";

        assertThat(List.of(
                        send("PUT", "/points", upsert("{'':a<1,0>,'v':[1,2,3]}")),
                        send("PUT", "/points", upsert("{'':a<1,0>,'unknown':[1,2]}")),
                        send("PUT", "/points", "{'shard_key':'k','points':[" + point + "]}"),
                        send(
                                "POST",
                                "/points/batch",
                                "{'operations':[{'upsert':{'points':[" + point + ",{'id':2,'vector':{}}]}}]}")))
                .allSatisfy(
                        reply -> assertThat(reply.statusCode()).as(reply.body()).isEqualTo(400));

        assertNothingWritten();
        ok("PUT", "/points", upsert("b<1,0>"));
    }

    @Test
    void writeThatTheLeaderRejectsRecordsNoModel() {
        for (String vector : List.of("a<1,0>", "{'s':bm25<word>}")) {
            assertThat(send("PUT", "/points/vectors", upsert(vector)).statusCode())
                    .isEqualTo(404);
        }

        assertNothingWritten();
        assertThat(cluster.send("GET", "/grape/v1/collections/" + name, "").body())
                .doesNotContain("bm25");
        ok("PUT", "/points", upsert("b<1,0>"));
    }

    @Test
    void textWithoutAModelUsesTheRecordedOne() {
        assertThat(send("PUT", "/points", upsert("{'text':'1,0'}")).body()).contains("no recorded embedding model");
        ok("PUT", "/points", upsert("b<1,0>"));
        ok("PUT", "/points", upsert("{'text':'3,4'}"));

        assertThat(ok("POST", "/points/query", "{'query':{'text':'0,1'}}")
                        .at("/points/0/score")
                        .asInt())
                .isEqualTo(4);
        try (TextClient grpc = new TextClient(cluster.gateway(0))) {
            grpc.header("api-key", cluster.key(Role.READ));
            String query = "collection_name: '" + name + "' query {nearest {document {text: '1,0'}}}";
            assertThat(grpc.call("Points/Query", query).toString()).contains("score: 3.0");
        }
    }

    @Test
    void oneOfTwoFirstWritersWins() {
        gate = new CompletableFuture<>();
        var first = async(() -> send("PUT", "/points", upsert("a<1,0>")));
        var second = async(() -> send(cluster.gateway(1), cluster.key(Role.WRITE), "PUT", "/points", upsert("b<1,0>")));
        Wait.until("both calls", () -> CALLS.size() == 2);
        gate.complete(null);
        assertThat(List.of(first.join().statusCode(), second.join().statusCode()))
                .containsExactlyInAnyOrder(200, 400);
    }

    @Test
    void writeStaysWithItsCollectionWhenAnAliasMoves() {
        String alias = "{\"actions\":[{\"create_alias\":{\"alias_name\":\"%s-live\",\"collection_name\":\"%s\"}}]}";
        ok("PUT", "-next", "{'vectors':{'size':2,'distance':'Dot','embedding_model':'b'}}");
        cluster.send("POST", "/collections/aliases", alias.formatted(name, name));
        gate = new CompletableFuture<>();
        var write = async(() -> ok("PUT", "-live/points", upsert("a<1,0>")));
        Wait.until("the call", () -> CALLS.size() == 1);
        cluster.send("POST", "/collections/aliases", alias.formatted(name, name + "-next"));
        gate.complete(null);
        write.join();
        assertThat(ok("POST", "-live/points/count", "{}").path("count").asInt()).isZero();
        assertThat(send("PUT", "-live/points", upsert("a<1,0>")).statusCode()).isEqualTo(400);
    }

    @Test
    void queriesOfABatchCanFailOneByOne() {
        JsonNode results = ok(
                "POST",
                "/points/query/batch",
                "{'on_error':'fail_query','searches':[{'query':x<1,0>},{'query':a<1,0>}]}");
        assertThat(results.at("/0/error/message").asString()).contains("not configured");
        assertThat(results.get(1).has("error")).isFalse();
    }

    @Test
    void failedQueriesOfABatchKeepTheirPositions() {
        ok("PUT", "/points", upsert("a<1,0>"));
        JsonNode results = ok(
                "POST",
                "/points/query/batch",
                "{'on_error':'fail_query','searches':[{'limit':0},{'query':a<2,0>},{'using':'v','query':x<1,0>},"
                        + "{'using':'v','query':{'text':'1,0'}},{'query':{'text':'3,0'}}]}");
        assertThat(results.at("/0/error/message").asString()).contains("limit");
        assertThat(results.at("/1/points/0/score").asInt()).isEqualTo(2);
        assertThat(results.at("/2/error/message").asString()).contains("not configured");
        assertThat(results.at("/3/error/message").asString()).contains("no recorded embedding model");
        assertThat(results.at("/4/points/0/score").asInt()).isEqualTo(3);
    }

    @Test
    void waitingRequestsAreBoundedAndHoldNoPermits() {
        var limits = new GatewaySettings.Limits(1 << 20, 2, 1000, 64 << 20, Duration.ofSeconds(30));
        try (Gateway small = Gateway.start(TestSettings.loopback(limits), cluster.host(0))) {
            String key = cluster.key(Role.WRITE);
            gate = new CompletableFuture<>();
            var writes = IntStream.range(0, 66)
                    .mapToObj(_ -> async(() ->
                            send(small, key, "PUT", "/points", upsert("a<1,0>")).statusCode()))
                    .toList();
            Wait.until(
                    "the excess to fail",
                    () -> writes.stream().filter(CompletableFuture::isDone).count() >= 2 && CALLS.size() >= 2);
            assertThat(send(small, key, "PUT", "/points", upsert("[1,0]")).statusCode())
                    .isEqualTo(200);
            assertThat(send(small, key, "POST", "/points/query", "{'query':[1,0]}")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(CALLS).hasSize(2);
            var other = async(() -> send(small, key, "POST", "/points/query", "{'query':b<1,0>,'using':'v'}")
                    .statusCode());
            Wait.until("the other model to be called", () -> CALLS.size() == 3 || other.isDone());
            gate.complete(null);
            assertThat(other.join()).isEqualTo(200);
            assertThat(writes.stream().map(CompletableFuture::join))
                    .containsOnly(200, 429)
                    .filteredOn(status -> status == 429)
                    .hasSize(2);
        }
    }
}
