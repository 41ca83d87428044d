package io.grape.gateway;

import static io.grape.gateway.TestCluster.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.gateway.grpc.GrpcAttacks;
import io.grape.model.Point;
import io.grape.model.json.Trees;
import io.grape.model.schema.SchemaChange;
import io.grape.platform.testing.Wait;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What tokens permit on a real node. The collections are named after the access that {@link #MIXED} has to them. */
class TokenAccessTest {
    private static final String ENTRIES =
            "{'collection':'r','access':'r'},{'collection':'prw','access':'prw'},{'collection':'rw','access':'rw'}";
    private static final String MIXED = token("{'access':[" + ENTRIES + "]}");
    private static final String UPSERT = "{'points':[{'id':1,'vector':[1]}]}";
    private static TestCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = TestCluster.start(directory, 1, true);
        for (String name : List.of("r", "prw", "rw", "other", "blue")) {
            assertThat(status(token("{}"), "PUT", "/" + name, "{'vectors':{'size':1,'distance':'Dot'}}"))
                    .isEqualTo(200);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            GET    |                      |                                          | r prw rw global
            POST   | /points/count        | {}                                       | r prw rw global
            PUT    | /points              | {'points':[{'id':1,'vector':[1]}]}       | prw rw
            POST   | /points/delete       | {'filter':{}}                            | prw rw
            PUT    | /index               | {'field_name':'a','field_schema':'bool'} | rw
            DELETE | /index/a             |                                          | rw
            PUT    | /vectors/added       | {'sparse':{}}                            | rw
            GET    | /snapshots           |                                          | r rw global
            POST   | /snapshots           |                                          | rw
            PUT    | /snapshots/recover   | {'location':'file:///a'}                 | none
            PATCH  |                      | {'metadata':{'a':1}}                     | none
            DELETE |                      |                                          | none
            """)
    void accessIsPerCollectionAsInQdrant(String method, String path, String body, String permitted) {
        for (String access : List.of("r", "prw", "rw", "other", "global")) {
            boolean isGlobal = access.equals("global");
            HttpResponse<String> reply = send(
                    isGlobal ? token("{'access':'r'}") : MIXED,
                    method,
                    "/" + (isGlobal ? "other" : access) + (path == null ? "" : path),
                    body == null ? "" : body);
            assertThat(reply.statusCode())
                    .as("%s: %s", access, reply.body())
                    .isEqualTo(List.of(permitted.split(" ")).contains(access) ? 200 : 403);
        }
    }

    @Test
    void readerDownloadsASnapshotButCannotDeleteIt() {
        String path = "/r/snapshots/"
                + Trees.fromJson(cluster.send("POST", "/collections/r/snapshots", "")
                                .body())
                        .at("/result/name")
                        .asString();
        assertThat(status(MIXED, "GET", path, "")).isEqualTo(200);
        assertThat(status(MIXED, "DELETE", path, "")).isEqualTo(403);
        assertThat(status(token("{'access':[{'collection':'r','access':'rw'}]}"), "DELETE", path, ""))
                .isEqualTo(200);
    }

    @Test
    void shardKeysNeedGlobalAccess() {
        String global = token("{'access':'m'}");
        assertThat(status(global, "PUT", "/keyed", "{'sharding_method':'custom'}"))
                .isEqualTo(200);
        String scoped = token("{'access':[{'collection':'keyed','access':'rw'}]}");
        assertThat(status(scoped, "PUT", "/keyed/shards", "{'shard_key':'a'}")).isEqualTo(403);
        assertThat(status(global, "PUT", "/keyed/shards", "{'shard_key':'a'}")).isEqualTo(200);
        assertThat(status(scoped, "POST", "/keyed/shards/delete", "{'shard_key':'a'}"))
                .isEqualTo(403);
    }

    @Test
    void tokenForAnAliasFollowsIt() {
        String live = token("{'access':[{'collection':'live','access':'prw'},{'collection':'other','access':'r'}]}");
        cluster.send(
                "POST",
                "/collections/aliases",
                "{'actions':[{'create_alias':{'collection_name':'blue','alias_name':'live'}}]}".replace('\'', '"'));
        assertThat(status(live, "PUT", "/live/points", UPSERT)).isEqualTo(200);
        assertThat(status(live, "PUT", "/other/points", UPSERT)).isEqualTo(403);
        cluster.send(
                "POST",
                "/collections/aliases",
                "{'actions':[{'create_alias':{'collection_name':'other','alias_name':'live'}}]}".replace('\'', '"'));
        assertThat(status(live, "PUT", "/live/points", UPSERT)).isEqualTo(200);
        assertThat(status(live, "POST", "/blue/points/count", "{}")).isEqualTo(403);
    }

    @Test
    void nodeEnforcesGrantsWithoutTheGateway() {
        try (GrapeClient client = connect(MIXED)) {
            Point point = Point.of(1, new float[] {1});
            client.collection("prw").upsert(point);
            assertForbidden(() -> client.collection("r").upsert(point));
            assertForbidden(() -> client.collection("prw").alter(List.of(new SchemaChange.DropVector("a"))));
            assertForbidden(() -> client.collection("rw")
                    .alter(List.of(new SchemaChange.DropVector("a"), new SchemaChange.SetDefaultEf(7))));
            assertForbidden(() -> client.dropCollection("rw"));
        }
    }

    @Test
    void longTokenWorksOverEveryProtocol() {
        String padding = IntStream.range(0, 290)
                .mapToObj(i -> ",{'collection':'tenant-" + i + "','access':'r'}")
                .collect(Collectors.joining());
        String token = token("{'access':[" + ENTRIES + padding + "]}");
        assertThat(token).hasSizeBetween(15_000, 16_384);
        assertThat(status(token, "PUT", "/rw/points", UPSERT)).isEqualTo(200);
        assertThat(GrpcAttacks.status(cluster, token, "Points/Count", "collection_name: 'r'"))
                .isEqualTo("OK");
        assertThat(GrpcAttacks.status(cluster, token, "Snapshots/Create", "collection_name: 'r'"))
                .isEqualTo("PERMISSION_DENIED");
        assertThat(GrpcAttacks.status(
                        cluster, token, "Points/DeleteFieldIndex", "collection_name: 'rw' field_name: 'z'"))
                .isEqualTo("OK");
        try (GrapeClient client = connect(token)) {
            assertThat(client.listCollections()).hasSize(3);
        }
    }

    @Test
    void rejectionGivesItsReasonButNotTheToken() {
        String token = token("{'value_exists':{'collection':'r','matches':[]}}");
        HttpResponse<String> reply = send(token, "GET", "", "");
        assertThat(reply.statusCode()).isEqualTo(401);
        assertThat(reply.body()).contains("value_exists").doesNotContain(token.split("\\."));
    }

    @Test
    @Tag("extended")
    void expiryEndsOpenSessionsAndCachedViews() {
        // Within the leeway of 30 seconds.
        String token = token("{'exp':" + (System.currentTimeMillis() / 1000 - 24) + "}");
        try (GrapeClient client = connect(token)) {
            CollectionClient collection = client.collection("r").withTimeout(Duration.ofSeconds(5));
            collection.count();
            assertThat(status(token, "POST", "/r/points/count", "{}")).isEqualTo(200);
            Wait.until("the token to expire", () -> status(token, "POST", "/r/points/count", "{}") == 403);
            assertThatThrownBy(collection::count).isInstanceOf(GrapeException.class);
        }
    }

    @Test
    void everyRequestMayHaveItsOwnToken() {
        requestWithNewTokens(500);
    }

    @Test
    @Tag("slow")
    void millionTokensLeaveTheGatewayWorking() {
        requestWithNewTokens(1_000_000);
    }

    private static void requestWithNewTokens(int count) {
        IntStream.range(0, count).parallel().forEach(i -> {
            String token = token("{'sub':'user-" + i + "','exp':" + System.currentTimeMillis() / 1000 + ",'access':["
                    + ENTRIES + "]}");
            assertThat(status(token, "GET", "/r/exists", "")).isEqualTo(200);
        });
    }

    private static void assertForbidden(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GrapeException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.FORBIDDEN));
    }

    private static GrapeClient connect(String token) {
        ClientConfig.Builder config = cluster.node(0).clientConfig();
        return GrapeClient.connect(
                config.credentials(token.getBytes(StandardCharsets.US_ASCII)).build());
    }

    private static int status(String token, String method, String path, String body) {
        return send(token, method, path, body).statusCode();
    }

    private static HttpResponse<String> send(String token, String method, String path, String body) {
        return cluster.send(cluster.gateway(0), token, method, "/collections" + path, body.replace('\'', '"'));
    }
}
