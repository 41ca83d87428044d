package io.grape.transport;

import io.grape.platform.HotPath;
import io.grape.transport.auth.ClusterSecret;
import io.grape.transport.auth.PeerAuthenticator;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Applies a {@link PeerAuthenticator} to the transport's Raft and bulk streams. Confined to the polling thread. */
final class AuthenticatedStreams implements PeerAuthenticator.PeerStreams {
    private final NodeTransport transport;
    private final PeerAuthenticator authenticator;
    private final AuthenticationFilter raftFilter;
    private final AuthenticationFilter bulkFilter;

    AuthenticatedStreams(
            int nodeId, ClusterSecret secret, NodeTransport transport, NanoClock clock, RandomGenerator random) {
        this.transport = transport;
        this.authenticator = new PeerAuthenticator(nodeId, secret, this, clock, random, StreamId.RAFT, StreamId.BULK);
        this.raftFilter = new AuthenticationFilter(authenticator, StreamId.RAFT);
        this.bulkFilter = new AuthenticationFilter(authenticator, StreamId.BULK);
    }

    PeerAuthenticator authenticator() {
        return authenticator;
    }

    /** Returns a handler that forwards only authenticated Raft messages to {@code handler}. */
    @HotPath
    MessageHandler wrapRaftHandler(MessageHandler handler) {
        return raftFilter.wrap(handler);
    }

    /** Returns a handler that forwards only authenticated bulk messages to {@code handler}. */
    @HotPath
    MessageHandler wrapBulkHandler(MessageHandler handler) {
        return bulkFilter.wrap(handler);
    }

    void removeSession(int streamId, int sessionId) {
        authenticator.removeSession(streamId, sessionId);
    }

    /** Forwards messages from authenticated sessions and consumes all others. */
    private static final class AuthenticationFilter implements MessageHandler {
        private final PeerAuthenticator authenticator;
        private final int streamId;
        private @Nullable MessageHandler handler;

        AuthenticationFilter(PeerAuthenticator authenticator, int streamId) {
            this.authenticator = authenticator;
            this.streamId = streamId;
        }

        @HotPath
        AuthenticationFilter wrap(MessageHandler next) {
            handler = next;
            return this;
        }

        @Override
        @HotPath
        public boolean onMessage(DirectBuffer message, int offset, int length, int sessionId) {
            MessageHandler next = handler;
            return next == null
                    || !authenticator.accept(streamId, sessionId, message, offset, length)
                    || next.onMessage(message, offset, length, sessionId);
        }
    }

    @Override
    public boolean isPeer(int peerNodeId) {
        return transport.publisher(peerNodeId, StreamId.RAFT) != null;
    }

    @Override
    public int[] peerNodeIds() {
        return transport.peerNodeIds();
    }

    @Override
    public int sessionId(int peerNodeId, int streamId) {
        PeerPublisher publisher = transport.publisher(peerNodeId, streamId);
        return publisher == null ? PeerAuthenticator.NO_SESSION : publisher.sessionId();
    }

    @Override
    public void send(int peerNodeId, int streamId, DirectBuffer message, int length) {
        if (streamId == StreamId.RAFT) {
            transport.sendToPeer(peerNodeId, message, 0, length);
        } else {
            transport.sendBulkToPeer(peerNodeId, message, 0, length);
        }
    }
}
