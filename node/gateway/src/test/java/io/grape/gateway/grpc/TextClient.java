package io.grape.gateway.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grape.gateway.Gateway;
import io.grape.gateway.core.Backend;
import io.grape.gateway.core.GatewaySettings;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Calls any method by name, with requests in protobuf's text format. */
final class TextClient implements AutoCloseable {
    static final List<Rpc> METHODS = new Services(new Backend(null, GatewaySettings.Limits.defaults()), null).methods();

    private final ManagedChannel connection;
    Channel channel;
    CallOptions options = CallOptions.DEFAULT;

    TextClient(Gateway gateway) {
        this(gateway, InsecureChannelCredentials.create());
    }

    TextClient(Gateway gateway, ChannelCredentials credentials) {
        connection = Grpc.newChannelBuilderForAddress("127.0.0.1", gateway.grpcPort(), credentials)
                .build();
        channel = connection;
    }

    /** Finds a method by the end of its name, such as {@code Points/Get}. */
    static Rpc rpc(String name) {
        return METHODS.stream()
                .filter(rpc -> ("." + rpc.name()).endsWith("." + name))
                .findAny()
                .orElseThrow();
    }

    static Message parse(Rpc rpc, String text) {
        return parse(rpc.method().getInputType(), text);
    }

    static Message parse(Descriptor type, String text) {
        try {
            Message.Builder builder = DynamicMessage.newBuilder(QdrantSchema.served(type));
            TextFormat.merge(text, builder);
            return builder.build();
        } catch (IOException ex) {
            throw new UncheckedIOException(text, ex);
        }
    }

    static MethodDescriptor<InputStream, Message> stub(Rpc rpc) {
        MethodDescriptor.Marshaller<InputStream> raw = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(InputStream value) {
                return value;
            }

            @Override
            public InputStream parse(InputStream stream) {
                return stream;
            }
        };
        return MethodDescriptor.newBuilder(raw, ProtoUtils.marshaller(rpc.response()))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(rpc.name())
                .build();
    }

    /** Replaces the header that later calls carry. */
    void header(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    Message call(String method, String request) {
        return call(rpc(method), parse(rpc(method), request).toByteArray());
    }

    Message call(Rpc rpc, byte[] request) {
        return ClientCalls.blockingUnaryCall(
                channel, stub(rpc), options.withDeadlineAfter(1, TimeUnit.MINUTES), new ByteArrayInputStream(request));
    }

    Status status(String method, String request) {
        return status(rpc(method), parse(rpc(method), request).toByteArray());
    }

    Status status(Rpc rpc, byte[] request) {
        try {
            call(rpc, request);
            return Status.OK;
        } catch (StatusRuntimeException ex) {
            return ex.getStatus();
        }
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
