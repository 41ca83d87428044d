package io.grape.gateway.grpc;

import io.grape.codecs.Role;
import io.grape.gateway.core.SchemaRequests;
import io.grape.gateway.core.ShardKeyOperations;
import io.grape.gateway.core.TuningOptions;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.schema.Names;
import io.qdrant.client.grpc.Collections;
import io.qdrant.client.grpc.CollectionsGrpc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The supported methods of {@code qdrant.Collections}. */
final class CollectionMethods {
    private CollectionMethods() {}

    static List<Rpc> all() {
        return List.of(
                Rpc.of(CollectionsGrpc.getListMethod(), Role.READ, CollectionMethods::list),
                Rpc.of(CollectionsGrpc.getGetMethod(), Role.READ, CollectionMethods::describe),
                Rpc.of(CollectionsGrpc.getCollectionExistsMethod(), Role.READ, CollectionMethods::exists),
                Rpc.of(CollectionsGrpc.getListAliasesMethod(), Role.READ, call -> aliases(call, null)),
                Rpc.of(
                        CollectionsGrpc.getListCollectionAliasesMethod(),
                        Role.READ,
                        call -> aliases(call, call.collection().describe().name())),
                Rpc.of(
                        CollectionsGrpc.getListShardKeysMethod(),
                        Role.READ,
                        call -> call.reply(ShardKeyOperations.list(call.collection()))),
                Rpc.of(
                        CollectionsGrpc.getCollectionClusterInfoMethod(),
                        Role.READ,
                        call -> call.reply(call.operations().cluster().of(call.collectionName()))),
                Rpc.of(CollectionsGrpc.getCreateShardKeyMethod(), Role.WRITE, CollectionMethods::createShardKey),
                Rpc.of(CollectionsGrpc.getDeleteShardKeyMethod(), Role.WRITE, CollectionMethods::deleteShardKey),
                Rpc.of(CollectionsGrpc.getCreateMethod(), Role.ADMIN, CollectionMethods::create),
                Rpc.of(CollectionsGrpc.getUpdateMethod(), Role.ADMIN, CollectionMethods::update),
                Rpc.of(
                        CollectionsGrpc.getDeleteMethod(),
                        Role.ADMIN,
                        call -> call.result(call.operations().drop(call.collectionName()))),
                Rpc.of(CollectionsGrpc.getUpdateAliasesMethod(), Role.ADMIN, CollectionMethods::updateAliases));
    }

    private static void list(RpcCall call) {
        call.reply(
                "collections",
                call.operations().client().listCollections().stream()
                        .map(info -> Collections.CollectionDescription.newBuilder()
                                .setName(info.name())
                                .build())
                        .toList());
    }

    private static void describe(RpcCall call) {
        call.reply(Trees.object("result", call.operations().describe(call.collectionName())));
    }

    private static void exists(RpcCall call) {
        call.result(Collections.CollectionExists.newBuilder()
                .setExists(call.operations().exists(call.collectionName()))
                .build());
    }

    private static void aliases(RpcCall call, @Nullable String collection) {
        call.reply(
                "aliases",
                call.operations().client().aliases().entrySet().stream()
                        .filter(alias -> collection == null || alias.getValue().equals(collection))
                        .map(alias -> Collections.AliasDescription.newBuilder()
                                .setAliasName(alias.getKey())
                                .setCollectionName(alias.getValue())
                                .build())
                        .toList());
    }

    private static void create(RpcCall call) {
        Names.checkCollection(call.collectionName());
        call.operations().client().createNewCollection(call.collectionName(), SchemaRequests.collection(call.body()));
        call.result(true);
    }

    private static void update(RpcCall call) {
        call.collection().alter(SchemaCodec.decodeUpdate(TuningOptions.check(call.body())));
        call.result(true);
    }

    private static void updateAliases(RpcCall call) {
        call.operations().client().updateAliases(SchemaCodec.decodeAliasActions(call.body()));
        call.result(true);
    }

    private static void createShardKey(RpcCall call) {
        ShardKeyOperations.create(call.operations().client(), call.collection(), call.get("request"));
        call.result(true);
    }

    private static void deleteShardKey(RpcCall call) {
        ShardKeyOperations.delete(call.collection(), call.get("request"));
        call.result(true);
    }
}
