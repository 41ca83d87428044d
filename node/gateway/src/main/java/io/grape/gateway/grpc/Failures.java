package io.grape.gateway.grpc;

import com.google.common.base.Ascii;
import io.grape.gateway.core.ApiException;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Reports exceptions as gRPC statuses. */
final class Failures {
    private static final Metadata.Key<String> RETRY_AFTER =
            Metadata.Key.of("retry-after", Metadata.ASCII_STRING_MARSHALLER);

    /** Clients accept 8 KiB of trailers, in which one character can take nine bytes. */
    private static final int MAX_DESCRIPTION_CHARS = 800;

    private Failures() {}

    static void close(ServerCall<?, ?> call, RuntimeException failure) {
        Metadata trailers = new Metadata();
        if (failure instanceof StatusRuntimeException known) {
            call.close(known.getStatus(), trailers);
            return;
        }
        ApiException error = ApiException.of(failure);
        if (error.retryAfterSeconds() > 0) {
            trailers.put(RETRY_AFTER, Integer.toString(error.retryAfterSeconds()));
        }
        call.close(
                Status.Code.valueOf(error.grpcCode())
                        .toStatus()
                        .withDescription(Ascii.truncate(error.grpcMessage(), MAX_DESCRIPTION_CHARS, "...")),
                trailers);
    }
}
