package io.grape.gateway.grpc;

import com.google.protobuf.Message;
import io.grape.client.CollectionClient;
import io.grape.client.collection.ScrollPage;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.QueryBatch;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.ReadCodec;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grpc.MethodDescriptor;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** The methods of {@code qdrant.Points} that read. */
final class ReadMethods {
    private ReadMethods() {}

    static List<Rpc> all() {
        return List.of(
                query(PointsGrpc.getQueryMethod(), QueryCodec::decode),
                query(PointsGrpc.getSearchMethod(), QueryCodec::decodeSearch),
                query(PointsGrpc.getRecommendMethod(), QueryCodec::decodeRecommend),
                query(PointsGrpc.getDiscoverMethod(), QueryCodec::decodeDiscover),
                batch(PointsGrpc.getQueryBatchMethod(), QueryCodec::decode),
                batch(PointsGrpc.getSearchBatchMethod(), QueryCodec::decodeSearch),
                batch(PointsGrpc.getRecommendBatchMethod(), QueryCodec::decodeRecommend),
                batch(PointsGrpc.getDiscoverBatchMethod(), QueryCodec::decodeDiscover),
                groups(PointsGrpc.getQueryGroupsMethod(), QueryCodec::decode),
                groups(PointsGrpc.getSearchGroupsMethod(), QueryCodec::decodeSearch),
                groups(PointsGrpc.getRecommendGroupsMethod(), QueryCodec::decodeRecommend),
                matrix(PointsGrpc.getSearchMatrixPairsMethod(), PointMessages::pairs),
                matrix(PointsGrpc.getSearchMatrixOffsetsMethod(), PointMessages::offsets),
                Rpc.of(PointsGrpc.getGetMethod(), Access.READ_COLLECTIONS, ReadMethods::retrieve),
                Rpc.of(PointsGrpc.getScrollMethod(), Access.READ_COLLECTIONS, ReadMethods::scroll),
                Rpc.of(PointsGrpc.getCountMethod(), Access.READ_COLLECTIONS, ReadMethods::count),
                Rpc.of(PointsGrpc.getFacetMethod(), Access.READ_COLLECTIONS, ReadMethods::facet));
    }

    private static Rpc query(MethodDescriptor<?, ?> stub, Function<JsonNode, QueryRequest> decoder) {
        return Rpc.of(stub, Access.READ_COLLECTIONS, call -> {
            QueryRequest request = call.resolve(decoder.apply(call.body()));
            call.result(PointMessages.scored(
                    collection(call, request, 1).query(request).hits()));
        });
    }

    private static Rpc batch(MethodDescriptor<?, ?> stub, Function<JsonNode, QueryRequest> decoder) {
        return Rpc.of(stub, Access.READ_COLLECTIONS, call -> {
            QueryBatch batch = call.resolve(new QueryBatch(call.body(), decoder));
            call.result(batch.run(call.collection(batch), (_, outcome) -> PointMessages.batchResult(outcome)));
        });
    }

    private static Rpc groups(MethodDescriptor<?, ?> stub, Function<JsonNode, QueryRequest> decoder) {
        return Rpc.of(stub, Access.READ_COLLECTIONS, call -> {
            GroupsRequest request = call.resolve(ReadCodec.decodeGroups(call.body(), decoder));
            call.result(PointMessages.groups(
                    collection(call, request.query(), request.groupSize()).queryGroups(request)));
        });
    }

    private static CollectionClient collection(RpcCall call, QueryRequest request, long groupSize) {
        return call.collection(groupSize * request.limit(), request.withPayload(), request.withVectors());
    }

    private static Rpc matrix(MethodDescriptor<?, ?> stub, Function<DistanceMatrix, Message> encoder) {
        return Rpc.of(stub, Access.READ_COLLECTIONS, call -> call.result(encoder.apply(call.matrix(call.body()))));
    }

    private static void retrieve(RpcCall call) {
        RetrieveRequest request = ReadCodec.decodeRetrieve(call.body());
        CollectionClient collection =
                call.collection(request.ids().size(), request.withPayload(), request.withVectors());
        call.result(PointMessages.retrieved(collection.retrieve(request)));
    }

    private static void scroll(RpcCall call) {
        ScrollRequest request = ReadCodec.decodeScroll(call.body());
        ScrollPage page = Operations.scroll(
                call.collection(request.limit(), request.withPayload(), request.withVectors()), request);
        call.result(PointMessages.retrieved(page.points()));
        if (page.nextOffset() != null) {
            call.reply("next_page_offset", PointMessages.id(page.nextOffset()));
        }
    }

    private static void count(RpcCall call) {
        call.result(Points.CountResult.newBuilder()
                .setCount(call.count(call.body()))
                .build());
    }

    private static void facet(RpcCall call) {
        FacetRequest request = ReadCodec.decodeFacet(call.body());
        call.reply(
                "hits",
                call.collection().facet(request).stream()
                        .map(PointMessages::facet)
                        .toList());
    }
}
