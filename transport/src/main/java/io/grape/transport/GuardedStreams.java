package io.grape.transport;

import io.grape.platform.HotPath;
import io.grape.transport.auth.ClusterSecret;
import io.grape.transport.auth.PeerGuard;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Applies a {@link PeerGuard} to the transport's Raft and bulk streams. Confined to the polling thread. */
final class GuardedStreams implements PeerGuard.Links {
    private final NodeTransport transport;
    private final PeerGuard guard;
    private final Gate raft;
    private final Gate bulk;

    GuardedStreams(int nodeId, ClusterSecret secret, NodeTransport transport, NanoClock clock, RandomGenerator random) {
        this.transport = transport;
        this.guard = new PeerGuard(nodeId, secret, this, clock, random, StreamId.RAFT, StreamId.BULK);
        this.raft = new Gate(guard, StreamId.RAFT);
        this.bulk = new Gate(guard, StreamId.BULK);
    }

    PeerGuard guard() {
        return guard;
    }

    /** Returns a handler that forwards only authenticated Raft messages to {@code handler}. */
    @HotPath
    MessageHandler raft(MessageHandler handler) {
        return raft.before(handler);
    }

    /** Returns a handler that forwards only authenticated bulk messages to {@code handler}. */
    @HotPath
    MessageHandler bulk(MessageHandler handler) {
        return bulk.before(handler);
    }

    void forget(int streamId, int sessionId) {
        guard.forget(streamId, sessionId);
    }

    /** Forwards messages from authenticated sessions and consumes all others. */
    private static final class Gate implements MessageHandler {
        private final PeerGuard guard;
        private final int streamId;
        private @Nullable MessageHandler handler;

        Gate(PeerGuard guard, int streamId) {
            this.guard = guard;
            this.streamId = streamId;
        }

        @HotPath
        Gate before(MessageHandler next) {
            handler = next;
            return this;
        }

        @Override
        @HotPath
        public boolean onMessage(DirectBuffer message, int offset, int length, int sessionId) {
            MessageHandler next = handler;
            return next == null
                    || !guard.admits(streamId, sessionId, message, offset, length)
                    || next.onMessage(message, offset, length, sessionId);
        }
    }

    @Override
    public boolean isKnown(int node) {
        return transport.publisher(node, StreamId.RAFT) != null;
    }

    @Override
    public int[] nodes() {
        return transport.peers();
    }

    @Override
    public int sessionId(int node, int streamId) {
        PeerPublisher publisher = transport.publisher(node, streamId);
        return publisher == null ? PeerGuard.NO_SESSION : publisher.sessionId();
    }

    @Override
    public void send(int node, int streamId, DirectBuffer message, int length) {
        if (streamId == StreamId.RAFT) {
            transport.sendToPeer(node, message, 0, length);
        } else {
            transport.sendBulkToPeer(node, message, 0, length);
        }
    }
}
