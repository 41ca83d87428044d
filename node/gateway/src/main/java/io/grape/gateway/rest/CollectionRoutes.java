package io.grape.gateway.rest;

import static io.grape.gateway.rest.RestCall.COLLECTION;
import static io.grape.gateway.rest.RestCall.route;

import io.grape.gateway.core.Access;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.SchemaRequests;
import io.grape.gateway.core.ShardKeyOperations;
import io.grape.gateway.core.TuningOptions;
import io.grape.gateway.http.Route;
import io.grape.model.PayloadPath;
import io.grape.model.json.Input;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.rules.SchemaRules;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorSpec;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Routes for collections, their schemas, aliases and shard keys. */
final class CollectionRoutes {
    private CollectionRoutes() {}

    static List<Route> all() {
        return List.of(
                get("/collections", CollectionRoutes::list),
                get(COLLECTION, call -> call.operations().describe(call.name())),
                route("PUT", COLLECTION, Access.ADMIN_COLLECTIONS, CollectionRoutes::create),
                route("PATCH", COLLECTION, Access.ADMIN_COLLECTIONS, CollectionRoutes::update),
                route(
                        "DELETE",
                        COLLECTION,
                        Access.ADMIN_COLLECTIONS,
                        call -> Trees.scalar(call.operations().drop(call.name()))),
                get(
                        COLLECTION + "/exists",
                        call -> Trees.object().put("exists", call.operations().exists(call.name()))),
                route("POST", "/collections/aliases", Access.ADMIN_COLLECTIONS, CollectionRoutes::updateAliases),
                get("/aliases", call -> Operations.aliases(call.client().listCollections())),
                get(
                        COLLECTION + "/aliases",
                        call -> Operations.aliases(call.client().findCollection(call.name()).stream()
                                .toList())),
                get(COLLECTION + "/shards", call -> ShardKeyOperations.list(call.collection())),
                route("PUT", COLLECTION + "/shards", Access.WRITE_COLLECTIONS, CollectionRoutes::createShardKey),
                route(
                        "POST",
                        COLLECTION + "/shards/delete",
                        Access.WRITE_COLLECTIONS,
                        CollectionRoutes::deleteShardKey),
                alter("PUT", "/index", call -> SchemaRequests.createIndex(call.body())),
                alter(
                        "DELETE",
                        "/index/{field}",
                        call -> new SchemaChange.DropIndex(call.path("field", PayloadPath::parse))),
                alter("PUT", "/vectors/{vector}", CollectionRoutes::addVector),
                alter("DELETE", "/vectors/{vector}", call -> call.path("vector", SchemaChange.DropVector::new)));
    }

    private static Route get(String path, Function<RestCall, JsonNode> operation) {
        return route("GET", path, Access.READ_COLLECTIONS, operation);
    }

    private static Route alter(String method, String path, Function<RestCall, SchemaChange> decoder) {
        return route(method, COLLECTION + path, Access.WRITE_EXTRAS, call -> {
            SchemaChange change = decoder.apply(call);
            return call.updated(Operations.alter(call.collection(), change));
        });
    }

    private static SchemaChange addVector(RestCall call) {
        VectorSpec spec = SchemaCodec.decodeVector(TuningOptions.check(call.body()));
        return call.path("vector", name -> SchemaRules.check(new SchemaChange.AddVector(name, spec)));
    }

    private static JsonNode list(RestCall call) {
        return Trees.object(
                "collections",
                Trees.array(
                        call.client().listCollections(), info -> Trees.object().put("name", info.name())));
    }

    private static JsonNode create(RestCall call) {
        call.client().createNewCollection(call.name(), SchemaRequests.collection(call.body()));
        return Trees.scalar(true);
    }

    private static JsonNode update(RestCall call) {
        List<SchemaChange> changes = SchemaCodec.decodeUpdate(TuningOptions.check(call.body()));
        call.collection().alter(changes);
        return Trees.scalar(true);
    }

    private static JsonNode updateAliases(RestCall call) {
        call.client().updateAliases(SchemaCodec.decodeAliasActions(call.body()));
        return Trees.scalar(true);
    }

    private static JsonNode createShardKey(RestCall call) {
        ShardKeyOperations.create(call.client(), call.collection(), Input.of(call.body()));
        return Trees.scalar(true);
    }

    private static JsonNode deleteShardKey(RestCall call) {
        ShardKeyOperations.delete(call.collection(), Input.of(call.body()));
        return Trees.scalar(true);
    }
}
