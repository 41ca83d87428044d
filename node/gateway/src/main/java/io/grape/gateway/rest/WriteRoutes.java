package io.grape.gateway.rest;

import io.grape.gateway.core.Access;
import io.grape.gateway.core.Operations;
import io.grape.gateway.http.Route;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateRequests;
import io.grape.model.update.Update;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Routes that change points. */
final class WriteRoutes {
    private WriteRoutes() {}

    static List<Route> all() {
        return List.of(
                write("PUT", "", "upsert"),
                write("POST", "/delete", "delete"),
                write("POST", "/payload", "set_payload"),
                write("PUT", "/payload", "overwrite_payload"),
                write("POST", "/payload/delete", "delete_payload"),
                write("POST", "/payload/clear", "clear_payload"),
                write("POST", "/payload/increment", "increment"),
                write("POST", "/payload/append", "append"),
                write("PUT", "/vectors", "update_vectors"),
                write("POST", "/vectors/delete", "delete_vectors"),
                RestCall.route("POST", RestCall.POINTS + "/batch", Access.WRITE_COLLECTIONS, WriteRoutes::batch));
    }

    private static Route write(String method, String path, String operation) {
        return RestCall.route(method, RestCall.POINTS + path, Access.WRITE_COLLECTIONS, call -> {
            Update decoded = UpdateRequests.decode(operation, call.body());
            Update update = call.resolve(List.of(decoded)).getFirst();
            return call.updated(Operations.operationId(Operations.update(call.collection(), update)));
        });
    }

    private static JsonNode batch(RestCall call) {
        List<Update> operations = call.resolve(UpdateRequests.decodeBatch(call.body()));
        long operationId = Operations.operationId(call.operations().updateBatch(call.collection(), operations));
        return Trees.array(operations, _ -> call.updated(operationId));
    }
}
