package io.grape.gateway.grpc;

import com.google.common.io.ByteStreams;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.Backend;
import io.grape.gateway.core.DecodedSize;
import io.grape.gateway.core.Interrupter;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.RequestBudget;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Admits, parses, executes and answers one call. The callbacks run on the event loop and must not block. */
final class UnaryHandler extends ServerCall.Listener<UnaryHandler.Request> {
    /** A header, because Qdrant's messages have no field for it. */
    private static final Metadata.Key<String> ATOMIC = Metadata.Key.of("atomic", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> ENCODING =
            Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);

    private final Backend backend;
    private final Rpc rpc;
    private final EventLoopReads loopReads;
    private final ServerCall<?, Message> call;
    private final String key;
    private final String atomicHeader;
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
    private boolean hasRequest;
    private long requestHeapBytes;
    private RequestBudget.@Nullable Permit permit;
    private @Nullable Operations operations;

    private UnaryHandler(
            Backend backend, Rpc rpc, EventLoopReads loopReads, ServerCall<?, Message> call, Metadata headers) {
        this.backend = backend;
        this.rpc = rpc;
        this.loopReads = loopReads;
        this.call = call;
        this.key = Authorization.key(headers);
        Iterable<String> atomic = headers.getAll(ATOMIC);
        this.atomicHeader = atomic == null ? "false" : String.join(",", atomic);
    }

    static ServerMethodDefinition<Request, Message> define(Backend backend, Rpc rpc, EventLoopReads loopReads) {
        ServerCallHandler<Request, Message> handler = (call, headers) -> {
            // Every client accepts gzip, but only one that compresses its requests has chosen to spend the time.
            if ("gzip".equals(headers.get(ENCODING))) {
                call.setCompression("gzip");
            }
            call.request(1);
            return new UnaryHandler(backend, rpc, loopReads, call, headers);
        };
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(new RawRequest(), new Responses())
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(rpc.name())
                        .build(),
                (call, headers) -> new Authorization(backend, rpc.access()).interceptCall(call, headers, handler));
    }

    @Override
    public void onMessage(Request request) {
        hasRequest = true;
        if (!rpc.isShortRead() || !loopReads.tryAnswer(request.bytes().length, () -> tryServe(request))) {
            backend.grpcThreads().execute(Context.current().wrap(() -> serve(request)));
        }
    }

    /** Leaves every failure to {@link #serve}, because the cause may be that this thread cannot wait. */
    private boolean tryServe(Request request) {
        Message response;
        try {
            response = execute(request.get());
        } catch (RuntimeException _) {
            CloseHelper.close(permit);
            permit = null;
            return false;
        }
        var _ = ended.thenRun(permit()::close);
        send(response);
        return true;
    }

    private void send(Message response) {
        call.sendHeaders(new Metadata());
        call.sendMessage(response);
        call.close(Status.OK, new Metadata());
    }

    private void serve(Request request) {
        try {
            send(execute(request.get()));
        } catch (RuntimeException ex) {
            Status cancelled = Contexts.statusFromCancelled(Context.current());
            if (cancelled != null) {
                Failures.close(call, cancelled.asRuntimeException());
            } else {
                Failures.close(call, rpc.mayWrite() && ex instanceof GrapeException ? ApiException.ofWrite(ex) : ex);
            }
        } catch (Error ex) {
            call.close(Status.INTERNAL, new Metadata());
            throw ex;
        } finally {
            // The response occupies memory until the client has read it.
            if (permit != null) {
                var _ = ended.thenRun(permit::close);
            }
        }
    }

    @Override
    public void onHalfClose() {
        if (!hasRequest) {
            Failures.close(call, ModelException.malformed("the call has no request message; send exactly one"));
        }
    }

    @Override
    public void onCancel() {
        onComplete();
    }

    @Override
    public void onComplete() {
        ended.complete(null);
    }

    private Message execute(byte[] bytes) {
        long startNs = System.nanoTime();
        Message.Builder response = rpc.response().newBuilderForType();
        JsonNode body = RequestTrees.parse(
                bytes, rpc.method().getInputType(), rpc.mayWrite(), rpc.unknownFields(), this::admit);
        CallTracer.OBSERVATION.get().setCollection(body.path("collection_name").asString(""));
        RpcCall execution = new RpcCall(this::operations, this::permit, body, isAtomic(), response);
        if (rpc.role() != null) {
            // The first estimate already covers decoding an ordinary request.
            permit().charge(Math.max(0, DecodedSize.of(execution.body()) - requestHeapBytes / 4));
            operations(); // The shared client must not be interrupted while it connects.
        }
        if (Context.current().isCancelled()) {
            throw Status.CANCELLED.asRuntimeException();
        }
        if (rpc.role() == Role.READ) {
            executeUntilCancelled(execution);
        } else {
            execution.run(rpc);
        }
        FieldDescriptor time = response.getDescriptorForType().findFieldByName("time");
        return (time == null ? response : response.setField(time, (System.nanoTime() - startNs) / 1e9)).buildPartial();
    }

    private boolean isAtomic() {
        return switch (atomicHeader) {
            case "true" -> true;
            case "false" -> false;
            default ->
                throw ModelException.badRequest(
                        "the header atomic is " + Checks.quote(atomicHeader) + ", but must be true or false");
        };
    }

    /** Interrupting the client stops a read. Writes continue, so that a disconnect does not leave them half applied. */
    private void executeUntilCancelled(RpcCall execution) {
        // The listener may run after its removal, when this thread already serves another call.
        try (Interrupter interrupter = new Interrupter()) {
            Context.CancellationListener listener = _ -> interrupter.interrupt();
            Context.current().addListener(listener, Runnable::run);
            try {
                execution.run(rpc);
            } finally {
                Context.current().removeListener(listener);
            }
        }
    }

    private void admit(long heapBytes) {
        requestHeapBytes = heapBytes;
        // Health checks are small, and must be answered under load.
        if (rpc.role() == null) {
            return;
        }
        backend.connections().checkCapacity();
        if (rpc.role() == Role.WRITE) {
            permit = backend.budget().admitWrite(heapBytes);
        } else {
            boolean readsPoints = rpc.role() == Role.READ
                    && rpc.method().getService().getName().equals("Points");
            permit = readsPoints
                    ? backend.budget().admitRead(heapBytes)
                    : backend.budget().admit(heapBytes);
        }
    }

    private Operations operations() {
        if (operations == null) {
            operations = backend.operations(key);
        }
        return operations;
    }

    private RequestBudget.Permit permit() {
        return Objects.requireNonNull(permit);
    }

    /** Defers a failure to the handler, because grpc-java reports that of a marshaller as a fault of the server. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Request(byte[] bytes, @Nullable RuntimeException failure) {
        byte[] get() {
            if (failure != null) {
                throw failure;
            }
            return bytes;
        }
    }

    private static final class Responses implements MethodDescriptor.Marshaller<Message> {
        @Override
        public InputStream stream(Message response) {
            return new ResponseStream(response);
        }

        /** Never called: a marshaller must offer both directions, but only a client parses responses. */
        @Override
        public Message parse(InputStream in) {
            throw new UnsupportedOperationException("a server reads no responses");
        }
    }

    private static final class RawRequest implements MethodDescriptor.Marshaller<Request> {
        @Override
        public InputStream stream(Request request) {
            return new ByteArrayInputStream(request.get());
        }

        /** Allocates half as much as {@code readNBytes}, which collects small blocks first. */
        private static byte[] readAvailable(InputStream in) throws IOException {
            byte[] bytes = new byte[in.available()];
            ByteStreams.readFully(in, bytes);
            return bytes;
        }

        @Override
        public Request parse(InputStream in) {
            try {
                return new Request(in instanceof KnownLength ? readAvailable(in) : in.readAllBytes(), null);
            } catch (StatusRuntimeException tooLarge) {
                return new Request(new byte[0], tooLarge);
            } catch (IOException ex) {
                return new Request(
                        new byte[0],
                        ModelException.malformed("the request cannot be decompressed: " + ex.getMessage()));
            }
        }
    }
}
