package io.grape.gateway.relay;

import io.grape.common.security.Principal;
import io.grape.transport.MessageHandler;
import io.grape.transport.PeerPublisher;
import io.grape.transport.RelayProtocol;
import io.grape.transport.SendOutcome;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.websocket.core.CloseStatus;
import org.eclipse.jetty.websocket.core.CoreSession;
import org.eclipse.jetty.websocket.core.Frame;
import org.eclipse.jetty.websocket.core.FrameHandler;
import org.eclipse.jetty.websocket.core.OpCode;
import org.eclipse.jetty.websocket.core.exception.MessageTooLargeException;
import org.eclipse.jetty.websocket.core.exception.ProtocolException;
import org.jspecify.annotations.Nullable;

/**
 * Copies frames between a WebSocket and a connection to one member, until either ends. It stops reading one side while the
 * other is slow.
 *
 * <p>Jetty calls the methods of {@link FrameHandler}, one at a time. The others are confined to the relay's thread.
 */
final class Tunnel implements FrameHandler {
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_QUEUED_REQUESTS = 16;
    private static final int MAX_UNSENT_BYTES = 256 << 10;

    /** Approximate heap cost of a queued frame, which dominates for short replies. */
    private static final int FRAME_OVERHEAD_BYTES = 256;

    private static final int FRAGMENT_LIMIT = 256;

    private final Principal caller;
    private final PeerPublisher member;
    private final NanoClock clock;
    private final Runnable wakeRelay;
    private final long connectDeadlineNs;
    private final MessageHandler onReply = this::onReply;
    private final ByteBuffer partial = ByteBuffer.allocate(RelayProtocol.MAX_FRAME_BYTES);
    private final Queue<UnsafeBuffer> requests = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedRequests = new AtomicInteger();
    private final AtomicInteger unsentBytes = new AtomicInteger();
    private volatile @Nullable CoreSession socket;
    private volatile boolean isSocketClosed;
    private volatile boolean isClosed;
    private boolean wasConnected;

    /** @param member closed with this tunnel */
    Tunnel(Principal caller, PeerPublisher member, NanoClock clock, Runnable wakeRelay) {
        this.caller = caller;
        this.member = member;
        this.clock = clock;
        this.wakeRelay = wakeRelay;
        this.connectDeadlineNs = clock.nanoTime() + CONNECT_TIMEOUT_NS;
    }

    Principal caller() {
        return caller;
    }

    /** Returns whether both sides have released their resources. */
    boolean isFinished() {
        return isClosed && (isSocketClosed || socket == null);
    }

    /** Forwards frames in both directions, and returns the work count. */
    int doWork() {
        if (isClosed) {
            return 0;
        }
        boolean isClientGone = isSocketClosed;
        int work = forwardRequests() + member.poll(onReply, FRAGMENT_LIMIT) + member.maintain();
        // Sessions end with their connection, which the client learns only if its WebSocket ends too.
        if (isClientGone || (!member.isConnected() && (wasConnected || clock.nanoTime() - connectDeadlineNs >= 0))) {
            close();
            return 1;
        }
        wasConnected |= member.isConnected();
        return work;
    }

    private int forwardRequests() {
        int count = 0;
        for (UnsafeBuffer frame = requests.peek();
                frame != null && count < MAX_QUEUED_REQUESTS;
                frame = requests.peek()) {
            if (member.offer(frame, 0, frame.capacity()) != SendOutcome.SENT) {
                break;
            }
            requests.remove();
            count++;
            if (queuedRequests.getAndDecrement() == MAX_QUEUED_REQUESTS) {
                socket().demand();
            }
        }
        return count;
    }

    private boolean onReply(DirectBuffer buffer, int offset, int length, int aeronSessionId) {
        if (unsentBytes.get() >= MAX_UNSENT_BYTES) {
            return false;
        }
        byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        unsentBytes.addAndGet(length + FRAME_OVERHEAD_BYTES);
        Runnable onWritten = () -> {
            if (unsentBytes.getAndAdd(-length - FRAME_OVERHEAD_BYTES) >= MAX_UNSENT_BYTES) {
                wakeRelay.run();
            }
        };
        socket().sendFrame(new Frame(OpCode.BINARY, ByteBuffer.wrap(frame)), Callback.from(onWritten), false);
        return true;
    }

    /** Closes both sides. If the client does not read the close frame, Jetty's idle timeout ends the socket. */
    void close() {
        isClosed = true;
        member.close();
        if (socket != null) {
            socket.close(CloseStatus.SHUTDOWN, "no connection to the member", Callback.NOOP);
        }
    }

    private CoreSession socket() {
        return Objects.requireNonNull(socket);
    }

    @Override
    public void onOpen(CoreSession session, Callback callback) {
        socket = session;
        callback.succeeded();
        if (isClosed) {
            session.abort();
        } else {
            session.demand();
        }
    }

    @Override
    public void onFrame(Frame frame, Callback callback) {
        switch (frame.getOpCode()) {
            case OpCode.BINARY, OpCode.CONTINUATION -> onData(frame, callback);
            case OpCode.PING -> {
                Frame pong = new Frame(OpCode.PONG, frame.getPayload());
                // Reading waits for the pong, so that a client that never reads cannot pile them up.
                socket().sendFrame(pong, Callback.from(callback, socket()::demand), false);
            }
            case OpCode.PONG -> {
                callback.succeeded();
                socket().demand();
            }
            case OpCode.CLOSE -> callback.succeeded();
            default -> callback.failed(new ProtocolException("only binary messages are accepted"));
        }
    }

    private void onData(Frame frame, Callback callback) {
        if (frame.getPayloadLength() > partial.remaining()) {
            callback.failed(new MessageTooLargeException(
                    "a message may have " + partial.capacity() + " bytes; send fragments"));
            return;
        }
        if (frame.hasPayload()) {
            partial.put(frame.getPayload());
        }
        if (frame.isFin()) {
            requests.add(new UnsafeBuffer(Arrays.copyOf(partial.array(), partial.position())));
            partial.clear();
            wakeRelay.run();
        }
        callback.succeeded();
        // If this frame fills the queue, the relay's thread asks for the next.
        if (!frame.isFin() || queuedRequests.incrementAndGet() < MAX_QUEUED_REQUESTS) {
            socket().demand();
        }
    }

    /** Jetty then closes the socket. A lost client is as routine here as on any other HTTP connection. */
    @Override
    public void onError(Throwable cause, Callback callback) {
        callback.succeeded();
    }

    @Override
    public void onClosed(CloseStatus status, Callback callback) {
        isSocketClosed = true;
        wakeRelay.run();
        callback.succeeded();
    }
}
