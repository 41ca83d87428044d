package io.grape.gateway.grpc;

import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.Backend;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** Rejects a call whose API key lacks the role or scope, before any of its messages is read. */
record Authorization(Backend backend, Access access) implements ServerInterceptor {
    private static final Metadata.Key<String> API_KEY = Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    static String key(Metadata headers) {
        return Backend.key(headers.get(API_KEY), headers.get(AUTHORIZATION));
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            backend.authorize(key(headers), access, call.getMethodDescriptor().getFullMethodName());
        } catch (ApiException ex) {
            Failures.close(call, ex);
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }
}
