package io.grape.gateway.grpc;

import grpc.health.v1.HealthGrpc;
import io.grape.gateway.core.ConnectionLimit.State;
import io.grape.gateway.core.GatewaySettings;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.qdrant.client.grpc.QdrantGrpc;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Limits the buffer memory and the duration of message transfers. Thread-safe. */
final class Transfers extends ServerStreamTracer.Factory {
    /** A transfer may take the client timeout plus this time per byte, which corresponds to 100 kB/s. */
    private static final long NS_PER_BYTE = 10_000;

    /** Health checks need no key, so they must not be able to fill the buffers. */
    private static final int MAX_HEALTH_CHECK_BYTES = 1024;

    /** Estimated memory of a waiting call, apart from its request. */
    private static final int CALL_BYTES = 8192;

    private final Set<Transfer> active = ConcurrentHashMap.newKeySet();
    private final AtomicLong bufferedBytes = new AtomicLong();
    private final Connections connections;
    private final long maxBufferedBytes;
    private final long timeoutNs;

    Transfers(GatewaySettings.Limits limits, Connections connections) {
        this.connections = connections;
        maxBufferedBytes = Math.max(limits.memoryBytes() / 2, 2L * limits.maxBodyBytes());
        timeoutNs = limits.clientTimeout().toNanos();
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        Transfer transfer =
                new Transfer(method.startsWith(HealthGrpc.SERVICE_NAME) || method.startsWith(QdrantGrpc.SERVICE_NAME));
        active.add(transfer);
        return transfer;
    }

    /** Returns the number of calls in progress. */
    int count() {
        return active.size();
    }

    /** Disconnects the clients that take too long to send a request or to read a response. */
    void closeStalled() {
        active.forEach(transfer -> transfer.stalledClient().ifPresent(Connections.Client::close));
    }

    private final class Transfer extends ServerStreamTracer {
        private final boolean isHealthCheck;
        private Connections.@Nullable Client client;
        private long deadlineNs;
        private State state = State.IDLE;
        private boolean isClosed;
        private long wireBytes;
        private long uncompressedBytes;
        private long heldBytes;

        Transfer(boolean isHealthCheck) {
            this.isHealthCheck = isHealthCheck;
        }

        synchronized Optional<Connections.Client> stalledClient() {
            return state == State.TRANSFERRING && System.nanoTime() - deadlineNs > 0
                    ? Optional.ofNullable(client)
                    : Optional.empty();
        }

        @Override
        public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
            // Tools keep their reflection stream open while they make other calls.
            if (call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
                client = connections.find(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                enter(State.TRANSFERRING);
                deadlineNs = System.nanoTime() + timeoutNs;
            }
        }

        @Override
        public synchronized void inboundWireSize(long bytes) {
            deadlineNs += bytes * NS_PER_BYTE;
            enter(state);
            wireBytes += bytes;
            hold(wireBytes);
        }

        @Override
        public synchronized void inboundUncompressedSize(long bytes) {
            uncompressedBytes += bytes;
            hold(uncompressedBytes);
        }

        @Override
        public synchronized void inboundMessageRead(int sequence, long wireSize, long uncompressedSize) {
            enter(State.EXECUTING);
        }

        @Override
        public synchronized void outboundMessageSent(int sequence, long wireSize, long uncompressedSize) {
            enter(State.TRANSFERRING);
            deadlineNs = System.nanoTime() + timeoutNs + wireSize * NS_PER_BYTE;
        }

        @Override
        public synchronized void streamClosed(Status status) {
            enter(State.IDLE);
            isClosed = true;
            bufferedBytes.addAndGet(-heldBytes);
            active.remove(this);
        }

        private void enter(State next) {
            if (client != null && !isClosed) {
                client.onCall(state, next);
                state = next;
            }
        }

        /** An exception ends the call with its status, as it does for an oversized message. */
        private void hold(long requestBytes) {
            long growth = CALL_BYTES + requestBytes - heldBytes;
            if (isHealthCheck) {
                if (requestBytes > MAX_HEALTH_CHECK_BYTES) {
                    throw exhausted("a health check exceeds " + MAX_HEALTH_CHECK_BYTES + " bytes; send an empty one");
                }
            } else if (growth > 0 && !isClosed) {
                heldBytes += growth;
                if (bufferedBytes.addAndGet(growth) > maxBufferedBytes) {
                    throw exhausted("requests in progress exceed " + maxBufferedBytes + " bytes; retry later");
                }
            }
        }
    }

    private static RuntimeException exhausted(String description) {
        return Status.RESOURCE_EXHAUSTED.withDescription(description).asRuntimeException();
    }
}
