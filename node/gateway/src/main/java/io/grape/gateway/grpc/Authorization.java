package io.grape.gateway.grpc;

import io.grape.codecs.Role;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.Backend;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.List;

/** Rejects a call whose API key lacks the role or scope, before any of its messages is read. */
record Authorization(Backend backend, Role required) implements ServerInterceptor {
    private static final Metadata.Key<String> API_KEY = Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** The services that a key limited to some collections may call. */
    private static final List<String> COLLECTION_SERVICES = List.of(
            "qdrant.Collections/", "qdrant.Points/", "grape.v1.Updates/", "grape.v1.Expiry/", "grpc.reflection.");

    private static final List<String> COLLECTION_METHODS =
            List.of("qdrant.Snapshots/Create", "qdrant.Snapshots/List", "qdrant.Snapshots/Delete");

    static String key(Metadata headers) {
        return Backend.key(headers.get(API_KEY), headers.get(AUTHORIZATION));
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            String method = call.getMethodDescriptor().getFullMethodName();
            boolean allowsScopedKeys =
                    COLLECTION_SERVICES.stream().anyMatch(method::startsWith) || COLLECTION_METHODS.contains(method);
            backend.authorize(key(headers), required, allowsScopedKeys, method);
        } catch (ApiException ex) {
            Failures.close(call, ex);
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }
}
