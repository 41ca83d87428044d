package io.grape.gateway.grpc;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grape.codecs.Role;
import io.grape.gateway.core.Access;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One unary method.
 *
 * @param method its definition
 * @param response the empty response
 * @param access the role and scope that a caller needs
 * @param handler executes a call and fills in its response; may block
 */
record Rpc(Descriptors.MethodDescriptor method, Message response, Access access, Consumer<RpcCall> handler) {
    /** Listing snapshots is not among them, because it waits for the syncs of one that is being created. */
    private static final Set<String> SHORT_READS = Set.of(
            "qdrant.Points.Get",
            "qdrant.Collections.Get",
            "qdrant.Collections.List",
            "qdrant.Collections.CollectionExists",
            "qdrant.Collections.CollectionClusterInfo",
            "qdrant.Collections.ListAliases",
            "qdrant.Collections.ListCollectionAliases");

    /** Defines a method that has generated message classes. */
    static Rpc of(MethodDescriptor<?, ?> stub, Access access, Consumer<RpcCall> handler) {
        var schema = (ProtoMethodDescriptorSupplier) Objects.requireNonNull(stub.getSchemaDescriptor());
        return new Rpc(
                QdrantSchema.served(schema.getMethodDescriptor()),
                prototype(stub.getResponseMarshaller()),
                access,
                handler);
    }

    /** Returns the least role that may call the method, or null if it needs no key. */
    @Nullable
    Role role() {
        return access.role();
    }

    /** Returns whether the method may change data or the cluster. */
    boolean mayWrite() {
        return role() != null && role() != Role.READ;
    }

    /** Returns whether the method usually takes less time than a change of thread. */
    boolean isShortRead() {
        return SHORT_READS.contains(method.getFullName());
    }

    /** Returns how the request treats an unknown field. */
    UnknownFields unknownFields() {
        boolean deletesData = method.getName().startsWith("Delete")
                && !method.getService().getName().equals("Snapshots");
        return role() == Role.WRITE || deletesData ? UnknownFields.IGNORED_IF_ZERO : UnknownFields.IGNORED_IF_SCALAR;
    }

    /** Returns the name on the wire, such as {@code qdrant.Points/Query}. */
    String name() {
        return MethodDescriptor.generateFullMethodName(method.getService().getFullName(), method.getName());
    }

    private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message) Objects.requireNonNull(((PrototypeMarshaller<?>) marshaller).getMessagePrototype());
    }
}
