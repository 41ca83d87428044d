package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.RowTransfer;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.IdList;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.client.feed.Change;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ExportRange;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.PurgeRequest;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PlacementOperation;
import io.grape.codecs.sbe.RebalanceOperation;
import io.grape.gateway.grpc.GrpcAttacks;
import io.grape.gateway.http.Route;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Attacks another scope through every entry of the tables of routes, gRPC methods and native operations, and through every
 * shared budget. An entry that is neither denied nor has an attack here fails. Each kind of {@link
 * #credential} has a subclass, and {@link ShardKeyIsolationTest} walks the same tables within one collection.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ScopeIsolationTest {
    /** Bodies of which at least one is valid for each route that takes a collection. */
    static final List<String> BODIES = List.of(
            "{}",
            "{'ids':[1]}",
            "{'key':'a'}",
            "{'points':[1]}",
            "{'points':[1],'payload':{}}",
            "{'points':[1],'keys':['a']}",
            "{'points':[1],'key':'a','by':1}",
            "{'points':[1],'key':'a','values':[1]}",
            "{'points':[1],'vector':['']}",
            "{'points':[{'id':1,'vector':[1]}]}",
            "{'operations':[{'delete':{'points':[1]}}]}",
            "{'searches':[]}",
            "{'target':'mine-new'}",
            "{'to':'1 second ago'}",
            "{'shard_key':'a'}",
            "{'vector':[1],'limit':1}",
            "{'positive':[1],'limit':1}",
            "{'target':1,'context':[],'limit':1}",
            "{'group_by':'a'}",
            "{'vector':[1],'limit':1,'group_by':'a','group_size':1}",
            "{'positive':[1],'limit':1,'group_by':'a','group_size':1}",
            "{'field_name':'a','field_schema':'keyword'}",
            "{'dense':{'size':1,'distance':'Dot'}}");

    /** Bodies for the attacker's own collection, or for none, that refer to the target. */
    private static final List<String> INDIRECT = List.of(
            "{'query':1,'lookup_from':{'collection':'TARGET'}}",
            "{'prefetch':{'query':1,'lookup_from':{'collection':'TARGET'}},'query':[1]}",
            "{'searches':[{'query':1,'lookup_from':{'collection':'TARGET'}}]}",
            "{'positive':[1],'limit':1,'lookup_from':{'collection':'TARGET'}}",
            "{'target':1,'limit':1,'lookup_from':{'collection':'TARGET'}}",
            "{'query':[1],'limit':1,'group_by':'a','group_size':1,'with_lookup':'TARGET'}",
            "{'vector':[1],'limit':1,'group_by':'a','group_size':1,'with_lookup':'TARGET'}",
            "{'location':'SNAPSHOT'}",
            "{'target':'TARGET'}",
            "{'actions':[{'create_alias':{'collection_name':'TARGET','alias_name':'mine-new'}}]}",
            "{'actions':[{'create_alias':{'collection_name':'mine','alias_name':'TARGET'}}]}",
            "{'actions':[{'rename_alias':{'old_alias_name':'TARGET','new_alias_name':'mine-new'}}]}",
            "{'actions':[{'delete_alias':{'alias_name':'TARGET'}}]}");

    /** The routes that admit a scoped key although they name no collection. */
    private static final Set<String> WITHOUT_COLLECTION = Set.of(
            "GET /collections",
            "GET /aliases",
            "POST /collections/aliases",
            "GET /grape/v1/collections",
            "GET /grape/v1/dropped",
            "POST /grape/v1/filter",
            "GET /grape/v1/caller",
            "GET /relay");

    TwoScopes scopes;

    /** Returns a credential of the attacker, with the widest rights on {@code mine} that its kind can have. */
    abstract String credential(TestCluster cluster);

    @BeforeAll
    void start(@TempDir Path directory) {
        scopes = new TwoScopes(directory, "{}", this::credential);
    }

    @AfterAll
    void stop() {
        scopes.close();
    }

    Stream<Named<Route>> routes() {
        return scopes.cluster.routes().stream()
                .filter(route -> route.role() != null && !route.path().endsWith("openapi.yaml"))
                .map(route -> Named.of(route.method() + " " + route.path(), route));
    }

    @ParameterizedTest
    @MethodSource("routes")
    void routeStaysInScope(Route route) {
        String name = route.method() + " " + route.path();
        List<HttpResponse<String>> replies = new ArrayList<>();
        for (String target : route.access().allowsScopedKeys() ? TwoScopes.TARGETS : List.of("theirs")) {
            if (!WITHOUT_COLLECTION.contains(name)) {
                HttpResponse<String> reply = BODIES.stream()
                        .map(body -> send(route, target, body))
                        .filter(each -> each.statusCode() != 400 && each.statusCode() != 422)
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(name + " accepts none of the bodies; add one"));
                assertThat(reply.statusCode())
                        .as("%s: %s", target, reply.body())
                        .isIn(403, 501);
                replies.add(reply);
            }
            // These would only change the attacker's own collection.
            if (!route.method().equals("DELETE") && !route.path().endsWith("/snapshots")) {
                for (String body : INDIRECT) {
                    String text = body.replace("TARGET", target)
                            .replace("SNAPSHOT", scopes.snapshot.toUri().toString());
                    replies.add(send(route, "mine", text));
                }
            }
        }
        scopes.assertHarmless(name, replies.stream().map(HttpResponse::body).toList());
    }

    private HttpResponse<String> send(Route route, String collection, String body) {
        String path = route.path()
                .replace("{name}", collection)
                .replaceAll(
                        "(?<=snapshots/)\\{\\w+}", scopes.snapshot.getFileName().toString())
                .replaceAll("\\{\\w+}", "1");
        return scopes.cluster.send(
                scopes.cluster.gateway(0), scopes.credential, route.method(), path, body.replace('\'', '"'));
    }

    @ParameterizedTest
    @MethodSource("io.grape.gateway.grpc.GrpcAttacks#methods")
    void grpcMethodStaysInScope(String method) {
        GrpcAttacks.attack(scopes, method);
    }

    /** Sends the frames directly, because the client's own lookups would be denied first. */
    @ParameterizedTest
    @EnumSource(Operation.class)
    void nativeOperationStaysInScope(Operation operation) {
        RequestRouter router = routerOf(scopes.attacker);
        List<String> replies = new ArrayList<>();
        for (CollectionInfo target : List.of(
                scopes.admin.fixedCollection("theirs").info(),
                scopes.victim.listDroppedCollections().getFirst())) {
            for (UnaryOperator<ClientRequest> attack : attacks(operation, target)) {
                ClientRequest request = attack.apply(router.request());
                assertThat(request.view().operation()).isEqualTo(operation);
                Throwable denial = catchThrowable(() -> router.await(request, (_, _, _) -> true));
                assertThat(denial)
                        .isInstanceOfSatisfying(
                                GrapeException.class,
                                error ->
                                        assertThat(error.code()).as("%s", error).isEqualTo(ErrorCode.FORBIDDEN));
                replies.add(denial.getMessage());
            }
        }
        scopes.assertHarmless(operation.name(), replies);
    }

    private static List<UnaryOperator<ClientRequest>> lookups(CollectionInfo theirs) {
        return List.of(
                r -> r.get(theirs, new long[] {1}, true),
                r -> r.get(theirs, new IdList().add(1), GetOptions.DEFAULT.withPayload()));
    }

    private static List<UnaryOperator<ClientRequest>> searches(CollectionInfo theirs) {
        SearchOptions filtered = SearchOptions.DEFAULT.where(Filter.hasId(1)).withPayload();
        return List.of(
                r -> r.search(theirs, new float[] {1}, 1, SearchOptions.DEFAULT),
                r -> r.search(theirs, new float[] {1}, 1, filtered),
                r -> r.search(theirs, new float[] {1}, 1, filtered.withShardKey(ShardKey.of("a"))));
    }

    static ClientRequest pastRead(
            ClientRequest request, Operation operation, CollectionInfo theirs, ExportRange range) {
        return switch (operation) {
            case EXPORT_PINNED_ROWS -> request.exportPinnedRows(theirs, range, 1, 1, new byte[0]);
            case READ_HISTORY -> request.readHistory(theirs, 0);
            default -> request.exportPastRows(theirs, range, Instant.now().getEpochSecond(), true, new byte[0]);
        };
    }

    /** Has no default, so that a new operation does not compile without its attacks. */
    private List<UnaryOperator<ClientRequest>> attacks(Operation operation, CollectionInfo theirs) {
        CollectionInfo mine = scopes.attacker.fixedCollection("mine").info();
        var range = new ExportRange(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, 1 << 16, true);
        List<EncodedRow> rows = rowsOf(mine);
        long[] ids = {1};
        return switch (operation) {
            case UPSERT -> List.of(r -> r.upsert(theirs, new PointBatch(1).add(1, new float[] {2}), null));
            case DELETE -> List.of(r -> r.delete(theirs, ids, null));
            case UPDATE ->
                List.of(r -> r.update(
                                theirs,
                                BitSet.valueOf(ids),
                                List.of(new Update.Delete(Selector.where(Filter.all()))),
                                1 << 20)
                        .toGroup(1));
            case GET -> lookups(theirs);
            case SEARCH -> searches(theirs);
            case QUERY ->
                List.of(r -> r.query(theirs, StageCodec.encode(List.of(new Stage.Count(Filter.all(), null)))));
            case EXPORT_ROWS -> List.of(r -> r.exportRows(theirs, range));
            case IMPORT_ROWS -> List.of(r -> r.importRows(theirs, rows).toGroup(1));
            // A pin reveals nothing. ScopedCopiesTest reads through one.
            case CHANGE_PIN, MARK_TIME -> List.of();
            case EXPORT_PINNED_ROWS, READ_HISTORY, EXPORT_PAST_ROWS ->
                List.of(r -> pastRead(r, operation, theirs, range).toGroup(1));
            case EMBED -> List.of(r -> r.embed(theirs.id(), 1, false, List.of("text"), "model", ""));
            case RECORD_MODEL -> List.of(r -> r.recordModel(theirs, "", "model"));
            case RECORD_BACKUP -> List.of(ClientRequest::recordBackup);
            case READ_CHANGES ->
                List.of(r -> r.readChanges(new Position(0, 1), 1 << 16).toGroup(0));
            case CREATE_COLLECTION -> forEachTarget((r, name) -> r.createCollection(name, mine.schema(), false));
            case DROP_COLLECTION -> List.of(r -> r.dropCollection(theirs, false), r -> r.dropCollection(theirs, true));
            case UNDROP_COLLECTION ->
                forEachTarget((r, name) -> r.undropCollection(mine, name), r -> r.undropCollection(theirs, "mine-new"));
            case RENAME_COLLECTION ->
                forEachTarget((r, name) -> r.renameCollection(mine, name), r -> r.renameCollection(theirs, "mine-new"));
            case PUBLISH_COLLECTION ->
                forEachTarget(
                        (r, name) -> r.publishCollection(mine, new PublishRequest(name, List.of(), true), theirs.id()),
                        r -> r.publishCollection(mine, new PublishRequest("mine", List.of("theirs-alias"), true), 0),
                        r -> r.publishCollection(theirs, new PublishRequest("mine", List.of(), true), 0));
            case ALTER_COLLECTION -> List.of(r -> r.alterCollection(theirs, List.of(new SchemaChange.SetDefaultEf(7))));
            case UPDATE_ALIASES ->
                forEachTarget(
                        (r, name) -> r.updateAliases(
                                List.of(AliasAction.create("mine-new", "mine"), AliasAction.rename("mine-new", name))),
                        r -> r.updateAliases(List.of(AliasAction.create("mine-new", "theirs"))),
                        r -> r.updateAliases(List.of(AliasAction.delete("mine-outward"))));
            case LIST_COLLECTIONS ->
                forEachTarget(ClientRequest::listCollections, r -> r.listCollections("theirs-dropped", true));
            case COMPACT_COLLECTION -> List.of(r -> r.compact(theirs, 1, 0).toGroup(1));
            case REBUILD_COLLECTION -> List.of(r -> r.rebuild(theirs, 1, 0).toGroup(1));
            case PURGE_COLLECTION ->
                List.of(
                        r -> r.purge(new PurgeRequest(1, theirs.id(), Map.of(0, 1L, 1, 1L), "mine")),
                        r -> r.purge(new PurgeRequest(2, mine.id(), Map.of(0, 1L, 1, 1L), "mine")),
                        r -> r.purge(new PurgeRequest(3, 0, Map.of(0, 1L, 1, 1L), "mine-absent")));
            case STATUS -> List.of(r -> r.status(0), r -> r.status(1));
            // Every client needs the shard table, which names no collection.
            case ROUTE_QUERY -> List.of();
            case CHANGE_NODE -> List.of(r -> r.changeNode(7, "localhost:1", true));
            case MOVE_SHARD -> List.of(r -> r.moveShard(0, 1));
            case REBALANCE -> List.of(r -> r.rebalance(RebalanceOperation.PLAN));
            case CHANGE_PLACEMENT -> List.of(r -> r.changePlacement(PlacementOperation.values()[0], 1, 0, -1));
            case JOIN_CLUSTER -> List.of(r -> r.joinCluster("localhost:1", "", 1, FeatureVersion.LATEST));
            case PLACEMENT_QUERY -> List.of(ClientRequest::placementQuery);
        };
    }

    private List<EncodedRow> rowsOf(CollectionInfo collection) {
        return scopes.attacker
                .bulk()
                .rows(collection)
                .read(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, 1 << 16)
                .rows();
    }

    @SafeVarargs
    private static List<UnaryOperator<ClientRequest>> forEachTarget(
            BiFunction<ClientRequest, String, ClientRequest> attack, UnaryOperator<ClientRequest>... others) {
        List<UnaryOperator<ClientRequest>> attacks = new ArrayList<>(List.of(others));
        TwoScopes.TARGETS.forEach(name -> attacks.add(request -> attack.apply(request, name)));
        return attacks;
    }

    static RequestRouter routerOf(GrapeClient client) {
        return FieldSupport.extraction().fieldValue("router", RequestRouter.class, client);
    }

    @Test
    void permittedReadsLeaveOthersAlone() {
        List<Change> changes = scopes.attacker.changes(new Position(1, 1)).poll(Duration.ZERO);

        assertThat(changes)
                .isNotEmpty()
                .map(Change::collectionId)
                .doesNotContain(scopes.admin.fixedCollection("theirs").info().id());
        scopes.assertHarmless(
                "reads", List.of(changes, scopes.attacker.listCollections(), scopes.attacker.listDroppedCollections()));
    }

    @Test
    @Tag("slow")
    void pointsCannotFillTheNode(@TempDir Path directory) {
        try (var own = new TwoScopes(directory, "{node-budget-mib: 200, in-flight-mib: 1}", this::credential)) {
            CollectionClient mine = own.attacker.collection("mine");
            Map<String, String> payload = Map.of("a", "x".repeat(500_000));

            Throwable failure = catchThrowable(() ->
                    IntStream.range(2, 1_000).forEach(id -> mine.upsert(Point.of(id, new float[] {1}, payload))));

            assertThat(failure).hasMessageContaining("] stores");
            own.victim.createCollection("theirs-large", 1, Metric.DOT).upsert(Point.of(1, new float[] {1}, payload));
            mine.delete(Selector.where(Filter.all()));
        }
    }

    @Test
    @Tag("extended")
    void sessionsCannotAllBeTaken(@TempDir Path directory) {
        List<GrapeClient> clients = new ArrayList<>();
        try (var own = new TwoScopes(directory, "{max-sessions: 8}", this::credential)) {
            try {
                ClientConfig.Builder config = own.cluster.node(0).clientConfig().connectTimeout(Duration.ofSeconds(3));
                assertThatThrownBy(() -> IntStream.range(0, 8)
                                .forEach(_ -> clients.add(GrapeClient.connect(config.credentials(
                                                credential(own.cluster).getBytes(StandardCharsets.US_ASCII))
                                        .build()))))
                        .isInstanceOf(GrapeException.class);
                own.assertVictimWorks();
            } finally {
                CloseHelper.closeAll(clients);
            }
        }
    }
}
