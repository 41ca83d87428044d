package io.grape.gateway.grpc;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.grape.client.collection.CollectionInfo;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.SchemaRequests;
import io.grape.gateway.core.ShardKeyOperations;
import io.grape.gateway.core.TuningOptions;
import io.grape.model.json.SchemaCodec;
import io.grape.model.schema.Names;
import io.qdrant.client.grpc.Collections;
import io.qdrant.client.grpc.CollectionsGrpc;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The supported methods of {@code qdrant.Collections}. */
final class CollectionMethods {
    /** Descriptions of one schema share their tree of the config. The keys are weak, and therefore compared by identity. */
    private static final LoadingCache<JsonNode, Collections.CollectionConfig> CONFIGS = CacheBuilder.newBuilder()
            .weakKeys()
            .build(CacheLoader.from(tree -> ReplyTrees.merge(tree, Collections.CollectionConfig.newBuilder())
                    .build()));

    /** Payload indexes without their counts of points. Most collections share a few definitions. */
    private static final LoadingCache<JsonNode, Collections.PayloadSchemaInfo> INDEXES = CacheBuilder.newBuilder()
            .maximumSize(256)
            .softValues()
            .build(CacheLoader.from(tree -> ReplyTrees.merge(tree, Collections.PayloadSchemaInfo.newBuilder())
                    .build()));

    private CollectionMethods() {}

    static List<Rpc> all() {
        return List.of(
                Rpc.of(CollectionsGrpc.getListMethod(), Access.READ_COLLECTIONS, CollectionMethods::list),
                Rpc.of(CollectionsGrpc.getGetMethod(), Access.READ_COLLECTIONS, CollectionMethods::describe),
                Rpc.of(CollectionsGrpc.getCollectionExistsMethod(), Access.READ_COLLECTIONS, CollectionMethods::exists),
                Rpc.of(
                        CollectionsGrpc.getListAliasesMethod(),
                        Access.READ_COLLECTIONS,
                        call -> aliases(call, call.operations().client().listCollections())),
                Rpc.of(
                        CollectionsGrpc.getListCollectionAliasesMethod(),
                        Access.READ_COLLECTIONS,
                        call -> aliases(
                                call,
                                call.operations().find(call.collectionName()).stream()
                                        .toList())),
                Rpc.of(
                        CollectionsGrpc.getListShardKeysMethod(),
                        Access.READ_COLLECTIONS,
                        call -> call.reply(ShardKeyOperations.list(call.collection()))),
                Rpc.of(
                        CollectionsGrpc.getCollectionClusterInfoMethod(),
                        Access.READ_COLLECTIONS,
                        call -> call.reply(call.operations().cluster().of(call.collectionName()))),
                Rpc.of(
                        CollectionsGrpc.getCreateShardKeyMethod(),
                        Access.WRITE_COLLECTIONS,
                        CollectionMethods::createShardKey),
                Rpc.of(
                        CollectionsGrpc.getDeleteShardKeyMethod(),
                        Access.WRITE_COLLECTIONS,
                        CollectionMethods::deleteShardKey),
                Rpc.of(CollectionsGrpc.getCreateMethod(), Access.ADMIN_COLLECTIONS, CollectionMethods::create),
                Rpc.of(CollectionsGrpc.getUpdateMethod(), Access.ADMIN_COLLECTIONS, CollectionMethods::update),
                Rpc.of(
                        CollectionsGrpc.getDeleteMethod(),
                        Access.ADMIN_COLLECTIONS,
                        call -> call.result(call.operations().drop(call.collectionName()))),
                Rpc.of(
                        CollectionsGrpc.getUpdateAliasesMethod(),
                        Access.ADMIN_COLLECTIONS,
                        CollectionMethods::updateAliases));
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
        ObjectNode info = call.operations().describe(call.collectionName());
        Collections.CollectionConfig config = CONFIGS.getUnchecked(info.remove("config"));
        JsonNode indexes = info.remove("payload_schema");
        var result =
                ReplyTrees.merge(info, Collections.CollectionInfo.newBuilder()).setConfig(config);
        indexes.forEachEntry((path, index) -> {
            long points = ((ObjectNode) index).remove("points").longValue();
            result.putPayloadSchema(
                    path,
                    INDEXES.getUnchecked(index).toBuilder().setPoints(points).build());
        });
        call.result(result.build());
    }

    private static void exists(RpcCall call) {
        call.result(Collections.CollectionExists.newBuilder()
                .setExists(call.operations().exists(call.collectionName()))
                .build());
    }

    private static void aliases(RpcCall call, List<CollectionInfo> collections) {
        call.reply(Operations.aliases(collections));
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
