package io.grape.gateway.grpc;

import io.grape.gateway.core.Access;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.SchemaRequests;
import io.grape.model.json.Input;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateRequests;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Update;
import io.grpc.MethodDescriptor;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** The methods of {@code qdrant.Points} that change points or the schema. */
final class WriteMethods {
    private WriteMethods() {}

    static List<Rpc> all() {
        return List.of(
                update(PointsGrpc.getUpsertMethod(), "upsert"),
                update(PointsGrpc.getDeleteMethod(), "delete"),
                update(PointsGrpc.getUpdateVectorsMethod(), "update_vectors"),
                update(PointsGrpc.getDeleteVectorsMethod(), "delete_vectors"),
                update(PointsGrpc.getSetPayloadMethod(), "set_payload"),
                update(PointsGrpc.getOverwritePayloadMethod(), "overwrite_payload"),
                update(PointsGrpc.getDeletePayloadMethod(), "delete_payload"),
                update(PointsGrpc.getClearPayloadMethod(), "clear_payload"),
                Rpc.of(PointsGrpc.getUpdateBatchMethod(), Access.WRITE_COLLECTIONS, WriteMethods::batch),
                alter(PointsGrpc.getCreateFieldIndexMethod(), WriteMethods::createIndex),
                alter(
                        PointsGrpc.getDeleteFieldIndexMethod(),
                        call -> new SchemaChange.DropIndex(
                                call.get("field_name").path())),
                alter(
                        PointsGrpc.getCreateVectorNameMethod(),
                        call -> SchemaRequests.addVector(call.get("vector_name").string(), call.body())),
                alter(
                        PointsGrpc.getDeleteVectorNameMethod(),
                        call -> new SchemaChange.DropVector(
                                call.get("vector_name").string())));
    }

    private static Rpc update(MethodDescriptor<?, ?> stub, String operation) {
        return Rpc.of(stub, Access.WRITE_COLLECTIONS, call -> {
            Update decoded = UpdateRequests.decode(operation, call.arguments());
            Update update = call.resolve(List.of(decoded)).getFirst();
            call.result(result(call, Operations.operationId(Operations.update(call.collection(), update))));
        });
    }

    private static void batch(RpcCall call) {
        List<Update> updates = call.resolve(UpdateRequests.decodeBatch(call.arguments()));
        long operationId = Operations.operationId(call.operations().updateBatch(call.collection(), updates));
        call.result(Collections.nCopies(updates.size(), result(call, operationId)));
    }

    private static Rpc alter(MethodDescriptor<?, ?> stub, Function<RpcCall, SchemaChange> decoder) {
        return Rpc.of(stub, Access.WRITE_EXTRAS, call -> {
            SchemaChange change = decoder.apply(call);
            call.result(result(call, Operations.alter(call.collection(), change)));
        });
    }

    private static SchemaChange createIndex(RpcCall call) {
        SchemaChange.CreateIndex change = SchemaRequests.createIndex(call.body());
        Input type = call.get("field_type");
        if (type.isPresent() && type.constant(IndexType.class) != change.index().type()) {
            throw type.expected(Trees.scalar(change.index().type()) + ", like field_index_params");
        }
        return change;
    }

    /** The write is committed either way; clients expect the status that they asked for. */
    private static Points.UpdateResult result(RpcCall call, long operationId) {
        return Points.UpdateResult.newBuilder()
                .setOperationId(operationId)
                .setStatus(
                        call.get("wait").or(false, Input::bool)
                                ? Points.UpdateStatus.Completed
                                : Points.UpdateStatus.Acknowledged)
                .build();
    }
}
