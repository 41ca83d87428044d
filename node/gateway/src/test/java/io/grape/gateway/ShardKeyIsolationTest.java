package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.RowTransfer;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.IdList;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ExportRange;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.gateway.grpc.GrpcAttacks;
import io.grape.gateway.http.Route;
import io.grape.model.PayloadPath;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.key.StoredIds;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.schema.SchemaChange;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.stage.StageResult;
import io.grape.model.stage.StageResultCodec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends every route, gRPC method and native operation with a credential for the shard key "ann" to two collections. In one, Ann is
 * alone. In the other, Bob has points with the same ids. The replies must be the same, and Bob's points must stay as they are.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ShardKeyIsolationTest {
    private static final ShardKey BOB = ShardKey.of("bob");
    private static final List<String> SELECTORS = List.of(
            "'shard_key':'ann'",
            "'shard_key':'bob'",
            "'shard_key':['ann','bob']",
            "'shard_key':{'target':'bob','fallback':'ann'}");

    /** Bodies whose result would depend on Bob's ids, values or words. */
    private static final List<String> PROBES = List.of(
            "{'ids':[1,7],'with_payload':true,'with_vector':true}",
            "{'query':7}",
            "{'query':7,'lookup_from':{'collection':'NAME'}}",
            "{'query':7,'lookup_from':{'collection':'NAME','shard_key':'bob'}}",
            "{'query':{'text':'grape','model':'qdrant/bm25'},'using':'words'}",
            "{'query':{'text':'grape'},'using':'text'}",
            "{'query':{'order_by':'next'},'with_payload':true}",
            "{'prefetch':{'query':[1]},'query':{'fusion':'rrf'},'with_payload':true}",
            "{'query':[1],'group_by':'next','with_lookup':'NAME'}",
            "{'searches':[{'query':[1],'shard_key':'bob'}]}",
            "{'filter':{'must':{'key':'a','match':{'value':'hidden'}}}}",
            "{'filter':{},'payload':{'a':'changed'}}",
            "{'points':[7],'payload':{'a':'changed'}}",
            "{'operations':[{'delete':{'points':[1],'shard_key':'bob'}}]}");

    private TestCluster cluster;
    private String credential;
    private GrapeClient admin;
    private GrapeClient ann;
    private String bobsPoints;

    /** Returns a credential that can write under the shard key "ann" of the collections "alone", "shared" and "plain". */
    abstract String credential(TestCluster secured);

    @BeforeAll
    void start(@TempDir Path directory) {
        cluster = TestCluster.start(directory, 1, true);
        credential = credential(cluster);
        for (String name : List.of("alone", "shared")) {
            asAdmin(
                    "PUT",
                    name,
                    "{'vectors':{'size':1,'distance':'Dot'},'sparse_vectors':{'words':{'modifier':'idf'}},'sharding_method':'custom'}");
            asAdmin("PUT", name + "/index", "{'field_name':'a','field_schema':'keyword'}");
            asAdmin("PUT", name + "/index", "{'field_name':'next','field_schema':'integer'}");
            asAdmin("PUT", name + "/index", "{'field_name':'text','field_schema':{'type':'text','scoring':true}}");
        }
        asAdmin("PUT", "plain", "{'vectors':{'size':1,'distance':'Dot'}}");
        asAdmin("PUT", "shared/points", points("bob", TwoScopes.SECRET, 1, 2, 7, 8));
        bobsPoints = bobsPoints();
        admin = connect(cluster.key(Role.ADMIN));
        ann = connect(credential);
    }

    private static String points(String key, String value, int... ids) {
        List<String> points = new ArrayList<>();
        for (int id : ids) {
            String text = id == 1 ? "apple" : "grape " + value;
            points.add(
                    "{'id':%d,'vector':{'':[%d],'words':{'text':'%s','model':'qdrant/bm25'}},'payload':{'a':'%s','next':%d,'text':'%s'}}"
                            .formatted(id, id, text, value, 9 - id, text));
        }
        return "{'shard_key':'" + key + "','points':" + points + "}";
    }

    private String asAdmin(String method, String path, String body) {
        HttpResponse<String> reply = cluster.send(method, "/collections/" + path, body.replace('\'', '"'));
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return Trees.fromJson(reply.body()).get("result").toString();
    }

    private String bobsPoints() {
        return asAdmin("POST", "shared/points/scroll", "{'shard_key':'bob','with_vector':true}")
                + Trees.fromJson(asAdmin("GET", "shared", "")).get("config");
    }

    private GrapeClient connect(String key) {
        return GrapeClient.connect(cluster.node(0)
                .clientConfig()
                .credentials(key.getBytes(StandardCharsets.US_ASCII))
                .build());
    }

    @BeforeEach
    void restoreAnnsPoints() {
        List.of("alone", "shared").forEach(name -> asAdmin("PUT", name + "/points", points("ann", "own", 1, 2)));
    }

    @AfterEach
    void bobIsUnharmed() {
        assertThat(bobsPoints()).isEqualTo(bobsPoints).contains(TwoScopes.SECRET);
    }

    @AfterAll
    void stop() {
        CloseHelper.closeAll(ann, admin, cluster);
    }

    Stream<Named<Route>> routes() {
        return cluster.routes().stream()
                .filter(route -> route.role() != null && !route.path().endsWith("openapi.yaml"))
                .map(route -> Named.of(route.method() + " " + route.path(), route));
    }

    @ParameterizedTest
    @MethodSource("routes")
    void routeShowsNothingOfBob(Route route) {
        Stream<String> bodies = route.method().equals("GET")
                ? Stream.of("{}")
                : Stream.concat(PROBES.stream(), ScopeIsolationTest.BODIES.stream());
        bodies.forEach(body -> {
            String reply = assertSame(body, name -> send(route, name, body));
            if (reply.startsWith("200")
                    && !body.contains("shard_key")
                    && !route.method().equals("GET")) {
                for (String selector : SELECTORS) {
                    String keyed = "{" + selector + (body.equals("{}") ? "" : ",") + body.substring(1);
                    assertSame(keyed, name -> send(route, name, keyed));
                }
            }
        });
        if (route.path().endsWith("/shards") || route.path().endsWith("/shards/delete")) {
            assertSame("the key", name -> send(route, name, "{'shard_key':'bob'}"));
        }
    }

    private String send(Route route, String collection, String body) {
        String path = route.path().replace("{name}", collection).replaceAll("\\{\\w+}", "7");
        HttpResponse<String> reply = cluster.send(
                cluster.gateway(0),
                credential,
                route.method(),
                path,
                body.replace("NAME", collection).replace('\'', '"'));
        return reply.statusCode() + " " + reply.body();
    }

    /** Leaves out what depends on the clock, the group's log and the collection's identity. */
    private static String assertSame(String request, Function<String, Object> replyOf) {
        List<String> replies = Stream.of("alone", "shared")
                .map(name -> String.valueOf(replyOf.apply(name))
                        .replaceAll("alone|shared", "NAME")
                        .replaceAll("(time|version|operation_id|collection id|_ms)\"?:? ?[-0-9.eE]+", "$1"))
                .toList();
        assertThat(replies.getLast()).as(request).isEqualTo(replies.getFirst());
        assertThat(replies.getLast()).as(request).doesNotContain(TwoScopes.SECRET);
        return replies.getFirst();
    }

    @ParameterizedTest
    @MethodSource("io.grape.gateway.grpc.GrpcAttacks#methods")
    void grpcMethodShowsNothingOfBob(String method) {
        List<String> extras =
                List.of("", "shard_key_selector {shard_keys {keyword: 'bob'}}", "with_payload {enable: true}");
        assertSame(method, name -> GrpcAttacks.replies(cluster, credential, method, name, extras));
    }

    /** Sends the frames directly, as a client that does not fill in its own key would. */
    @ParameterizedTest
    @EnumSource(Operation.class)
    void nativeOperationOnBobIsDenied(Operation operation) {
        RequestRouter router = ScopeIsolationTest.routerOf(ann);
        for (UnaryOperator<ClientRequest> attack :
                attacks(operation, admin.fixedCollection("shared").info())) {
            ClientRequest request = attack.apply(router.request());
            assertThat(request.view().operation()).isEqualTo(operation);
            assertThat(catchThrowable(() -> router.await(request, (_, _, _) -> true)))
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            error -> assertThat(error.code()).as("%s", error).isEqualTo(ErrorCode.FORBIDDEN));
        }
    }

    /** Has no default, so that a new operation does not compile without its attacks. */
    private List<UnaryOperator<ClientRequest>> attacks(Operation operation, CollectionInfo shared) {
        var range = new ExportRange(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, 1 << 16, true);
        List<PointId> ids = List.of(PointId.of(1));
        ShardKeySelector bob = ShardKeySelector.of(BOB);
        return switch (operation) {
            case UPSERT ->
                List.of(r -> r.upsert(
                                shared, BOB, shared.schema().denseDefault(), List.of(Point.of(1, new float[] {0})))
                        .toGroup(1));
            case DELETE -> List.of(r -> r.delete(shared, BOB, ids).toGroup(1));
            case UPDATE ->
                List.of(
                        update(shared, Update.delete(Selector.where(Filter.all()))),
                        update(shared, Update.KeyChange.DELETE));
            case GET -> List.of(r -> r.get(shared, new IdList().add(1), GetOptions.DEFAULT.withShardKey(BOB)));
            case SEARCH -> List.of(r -> r.search(shared, new float[] {1}, 1, SearchOptions.DEFAULT.withShardKey(BOB)));
            case QUERY ->
                List.of(
                        r -> r.query(
                                shared,
                                StageCodec.encode(
                                        List.of(new Stage.Count(Filter.all()), new Stage.Count(Filter.all(), bob)))),
                        r -> r.query(shared, StageCodec.encode(List.of(new Stage.Keys(bob, 0)))));
            case EXPORT_ROWS -> List.of(r -> r.exportRows(shared, range));
            case EXPORT_PINNED_ROWS, READ_HISTORY, EXPORT_PAST_ROWS ->
                List.of(r ->
                        ScopeIsolationTest.pastRead(r, operation, shared, range).toGroup(1));
            case IMPORT_ROWS ->
                List.of(r -> r.importRows(
                                shared,
                                admin.bulk()
                                        .rows(shared)
                                        .read(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, 1 << 16)
                                        .rows())
                        .toGroup(1));
            case READ_CHANGES ->
                List.of(r -> r.readChanges(new Position(1, 1), 1 << 16).toGroup(1));
            case RECORD_MODEL -> List.of(r -> r.recordModel(shared, "", "model"));
            case ALTER_COLLECTION ->
                List.of(r -> r.alterCollection(shared, List.of(new SchemaChange.DropIndex(PayloadPath.parse("a")))));
            case LIST_COLLECTIONS -> List.of(r -> r.listCollections("plain"));
            case STATUS -> List.of(r -> r.status(1));
            // These return no points.
            case ROUTE_QUERY, EMBED, CHANGE_PIN, MARK_TIME -> List.of();
            case CREATE_COLLECTION,
                    DROP_COLLECTION,
                    UNDROP_COLLECTION,
                    RENAME_COLLECTION,
                    PUBLISH_COLLECTION,
                    UPDATE_ALIASES,
                    COMPACT_COLLECTION,
                    REBUILD_COLLECTION,
                    PURGE_COLLECTION,
                    RECORD_BACKUP,
                    CHANGE_NODE,
                    MOVE_SHARD,
                    REBALANCE,
                    CHANGE_PLACEMENT,
                    JOIN_CLUSTER,
                    PLACEMENT_QUERY -> {
                assertThat(Role.WRITE.allows(operation.templateId())).isFalse();
                yield List.of();
            }
        };
    }

    /** Puts the attack behind an operation that is permitted. */
    private static UnaryOperator<ClientRequest> update(CollectionInfo shared, Update attack) {
        BitSet shards = new BitSet();
        shards.set(0);
        List<Update> operations =
                List.of(Update.delete(Selector.ids(99)).shardKey(ShardKey.of("ann")), attack.shardKey(BOB));
        return request -> request.update(shared, shards, operations, 1 << 20).toGroup(1);
    }

    @Test
    void javaClientNeedNotNameTheKey() {
        CollectionClient shared = ann.collection("shared");
        shared.deleteShardKey(ShardKey.of("ann"));
        assertThat(shared.count().points()).isZero();
        assertThat(shared.upsert(Point.of(7, new float[] {1}, Map.of("a", "own")))
                        .changed())
                .isOne();

        assertThat(shared.shardKeys()).containsExactly(ShardKey.of("ann"));
        assertThat(shared.describe().points()).isOne();
        assertThat(shared.indexedPoints("a")).isOne();
        assertThat(shared.facet(FacetRequest.of("a"))).containsExactly(new FacetCount("own", 1));
        assertThat(shared.query(QueryRequest.nearest(new float[] {1})).hits())
                .singleElement()
                .extracting(Hit::shardKey)
                .isEqualTo(ShardKey.of("ann"));
        assertThat(shared.retrieve(RetrieveRequest.of(1, 7))).hasSize(1);
        assertThat(shared.delete(Selector.where(Filter.all())).changed()).isOne();
    }

    @Test
    void storedIdsOfBobSelectNothing() {
        CollectionInfo shared = admin.fixedCollection("shared").info();
        List<PointId> stored = List.of(new StoredIds(BOB).of(PointId.of(7)));
        List<Stage> stages = List.of(Stage.Points.among(stored, QueryRequest.nearest(new float[] {1})));
        RequestRouter router = ScopeIsolationTest.routerOf(ann);

        assertThat(router.await(router.request().query(shared, StageCodec.encode(stages)), ReplyDecoder::bodies)
                        .values())
                .map(body ->
                        (StageResult.Points) StageResultCodec.decode(body, 1).getFirst())
                .singleElement()
                .satisfies(result -> assertThat(result.hits()).isEmpty());
    }

    @Test
    void collectionWithoutShardKeysIsOutOfScope() {
        assertThat(ann.listCollections()).map(CollectionInfo::name).containsExactly("alone", "shared");
        assertThatThrownBy(() -> ann.collection("plain")).hasMessageContaining("does not permit");
    }
}
