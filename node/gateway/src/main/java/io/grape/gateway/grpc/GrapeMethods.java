package io.grape.gateway.grpc;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.gateway.admin.AdminJson;
import io.grape.gateway.admin.AdminService;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.Host;
import io.grape.gateway.core.Operations;
import io.grape.model.PayloadPath;
import io.grape.model.json.Input;
import io.grape.model.json.UpdateRequests;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Update;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** The methods of {@code grape.proto}. They use dynamic messages, because no classes are generated from it. */
record GrapeMethods(Host host) {
    private static final FileDescriptor PROTO = QdrantSchema.grape();

    List<Rpc> all() {
        return List.of(
                update(
                        "CompareAndSet",
                        call -> UpdateRequests.decode(call.get("operation").node())
                                .ifVersion(call.get("if_version").integer())),
                update("Increment", call -> UpdateRequests.decode("increment", call.arguments())),
                update("Append", call -> UpdateRequests.decode("append", call.arguments())),
                rpc(
                        "Expiry",
                        "Get",
                        Access.READ_COLLECTIONS,
                        call -> replyExpiry(call, call.collection().describe())),
                rpc("Expiry", "Set", Access.ADMIN_COLLECTIONS, GrapeMethods::setExpiry),
                report("GetState", Access.READ_CLUSTER, AdminService::cluster),
                report("ListMembers", Access.READ_CLUSTER, admin -> Map.of("members", admin.members())),
                report("GetShards", Access.READ_CLUSTER, AdminService::shards),
                report("PlanRebalance", Access.ADMIN_CLUSTER, AdminService::planRebalance),
                report("RunRebalance", Access.ADMIN_CLUSTER, AdminService::runRebalance),
                report("GetRebalance", Access.ADMIN_CLUSTER, AdminService::rebalanceStatus),
                change(
                        "AddNode",
                        call -> admin(call)
                                .addNode(nodeId(call), call.get("endpoint").string())),
                change("DrainNode", call -> admin(call).drainNode(nodeId(call))),
                change(
                        "RemoveNode",
                        call -> admin(call)
                                .removeNode(nodeId(call), call.get("force").bool())));
    }

    private static Rpc update(String method, Function<RpcCall, Update> decoder) {
        return rpc("Updates", method, Access.WRITE_COLLECTIONS, call -> {
            WriteResult result = Operations.update(call.collection(), decoder.apply(call));
            call.reply("operation_id", Operations.operationId(result));
            call.reply("changed", result.changed());
        });
    }

    private static void setExpiry(RpcCall call) {
        SchemaChange change =
                new SchemaChange.SetExpiry(call.get("expiry_field").orNull(Input::path));
        replyExpiry(call, call.collection().alter(List.of(change)));
    }

    private static void replyExpiry(RpcCall call, CollectionInfo collection) {
        PayloadPath field = collection.schema().expiryField();
        if (field != null) {
            call.reply("expiry_field", field.toString());
        }
    }

    private Rpc report(String method, Access access, Function<AdminService, Object> report) {
        return rpc("Cluster", method, access, call -> call.reply(AdminJson.encode(report.apply(admin(call)))));
    }

    private static Rpc change(String method, Consumer<RpcCall> handler) {
        return rpc("Cluster", method, Access.ADMIN_CLUSTER, handler);
    }

    private AdminService admin(RpcCall call) {
        return new AdminService(call.operations().client(), host.nodeId(), host.shards());
    }

    private static int nodeId(RpcCall call) {
        return call.get("node_id").count();
    }

    private static Rpc rpc(String service, String name, Access access, Consumer<RpcCall> handler) {
        Descriptors.MethodDescriptor method = PROTO.findServiceByName(service).findMethodByName(name);
        return new Rpc(method, DynamicMessage.getDefaultInstance(method.getOutputType()), access, handler);
    }
}
