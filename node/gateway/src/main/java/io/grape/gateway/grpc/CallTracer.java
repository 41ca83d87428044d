package io.grape.gateway.grpc;

import io.grape.gateway.core.RequestLog;
import io.grape.gateway.core.RequestLog.Outcome;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;

/** Reports a call to the request log. Unlike an interceptor, it also sees the calls that grpc-java rejects itself. */
final class CallTracer extends ServerStreamTracer {
    static final Context.Key<RequestLog.Observation> OBSERVATION = Context.key("observation");

    private final RequestLog.Observation observation;

    CallTracer(RequestLog log, Metadata headers) {
        observation = log.start("grpc", name -> headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(OBSERVATION, observation);
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
        observation.setRoute(call.getMethodDescriptor().getFullMethodName());
    }

    @Override
    public void streamClosed(Status status) {
        Outcome outcome = switch (status.getCode()) {
            case OK -> Outcome.SUCCEEDED;
            case UNAVAILABLE, INTERNAL, UNKNOWN, DEADLINE_EXCEEDED -> Outcome.FAILED;
            default -> Outcome.REJECTED;
        };
        observation.setError(status.getDescription());
        observation.finish(status.getCode().name(), outcome);
    }
}
