package io.grape.gateway.grpc;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import com.google.protobuf.Descriptors;
import grpc.health.v1.HealthCheck.HealthCheckResponse.ServingStatus;
import grpc.health.v1.HealthGrpc;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.Backend;
import io.grape.model.Checks;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.qdrant.client.grpc.CollectionsGrpc;
import io.qdrant.client.grpc.QdrantGrpc;
import io.qdrant.client.grpc.SnapshotsGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table of services. It is built on the first call, which keeps the descriptors off the node's start-up path. */
final class Services extends HandlerRegistry {
    private final Backend backend;
    private final EventLoopReads loopReads;
    private final Supplier<Map<String, ServerServiceDefinition>> byName = Suppliers.memoize(this::define);

    Services(Backend backend, EventLoopReads loopReads) {
        this.backend = backend;
        this.loopReads = loopReads;
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return List.copyOf(byName.get().values());
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String method, @Nullable String authority) {
        ServerServiceDefinition service = byName.get().get(MethodDescriptor.extractFullServiceName(method));
        return service == null ? null : service.getMethod(method);
    }

    /** Returns every method except those of reflection. */
    List<Rpc> methods() {
        List<Rpc> methods = new ArrayList<>(CollectionMethods.all());
        methods.addAll(ReadMethods.all());
        methods.addAll(WriteMethods.all());
        methods.addAll(new GrapeMethods(backend.host()).all());
        methods.add(Rpc.of(QdrantGrpc.getHealthCheckMethod(), Access.PUBLIC, call -> {
            call.reply("title", Backend.TITLE);
            call.reply("version", Backend.QDRANT_VERSION);
        }));
        // Qdrant's files define the health service too, and reflection rejects a second definition.
        methods.add(Rpc.of(HealthGrpc.getCheckMethod(), Access.PUBLIC, this::checkHealth));
        methods.addAll(SnapshotMethods.all());
        SnapshotsGrpc.getServiceDescriptor().getMethods().stream()
                .filter(stub -> stub.getFullMethodName().endsWith("Full"))
                .forEach(stub -> methods.add(
                        unsupported(stub, Access.READ_CLUSTER, "use collection snapshots or 'grape backup'")));
        methods.add(unsupported(
                CollectionsGrpc.getUpdateCollectionClusterSetupMethod(),
                Access.READ_COLLECTIONS,
                "use grape.v1.Cluster/RunRebalance"));
        return methods;
    }

    private void checkHealth(RpcCall call) {
        String service = call.get("service").string();
        if (!service.isEmpty() && !byName.get().containsKey(service)) {
            throw new ApiException(404, "Not found: no service is named " + Checks.quote(service) + "; omit the name");
        }
        call.reply(
                "status",
                (backend.host().isReady() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING).getValueDescriptor());
    }

    private static Rpc unsupported(MethodDescriptor<?, ?> stub, Access access, String equivalent) {
        return Rpc.of(stub, access, _ -> {
            throw ApiException.notImplemented(stub.getFullMethodName(), equivalent);
        });
    }

    @SuppressWarnings("deprecation") // Many tools know only the v1alpha version of reflection.
    private Map<String, ServerServiceDefinition> define() {
        Stream<ServerServiceDefinition> reflection = Stream.of(
                        ProtoReflectionServiceV1.newInstance(),
                        io.grpc.protobuf.services.ProtoReflectionService.newInstance())
                .map(service ->
                        ServerInterceptors.intercept(service, new Authorization(backend, Access.READ_COLLECTIONS)));
        Stream<ServerServiceDefinition> unary =
                methods().stream()
                        .collect(Collectors.groupingBy(rpc -> rpc.method().getService()))
                        .entrySet()
                        .stream()
                        .map(service -> define(service.getKey(), service.getValue()));
        return Stream.concat(reflection, unary)
                .collect(Collectors.toMap(
                        service -> service.getServiceDescriptor().getName(), service -> service));
    }

    private ServerServiceDefinition define(Descriptors.ServiceDescriptor service, List<Rpc> rpcs) {
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(service.getFullName())
                .setSchemaDescriptor((ProtoFileDescriptorSupplier) service::getFile);
        var methods = rpcs.stream()
                .map(rpc -> UnaryHandler.define(backend, rpc, loopReads))
                .toList();
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }
}
